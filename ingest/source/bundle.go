package source

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/errs"
)

// bundleStart finds a Bundle by the first type of resource in an object, or by an entry if the keys are sorted.
var bundleStart = regexp.MustCompile(`"resourceType"\s*:\s*"(\w+)"|` +
	`"entry"\s*:\s*\[\s*\{\s*"(fullUrl|resource|request)"`)

const byteOrderMark = "\ufeff"

// IsBundle reports whether the decoded bytes are a FHIR Bundle. Call it before the first Read.
func (s *Reader) IsBundle() bool {
	head, _ := s.buffered.Peek(formatBytes) // Read reports any error
	if !bytes.HasPrefix(bytes.TrimLeft(head, byteOrderMark+" \t\r\n"), []byte("{")) {
		return false
	}
	match := bundleStart.FindSubmatch(head)
	return match != nil && (match[1] == nil || string(match[1]) == "Bundle")
}

// Bundle reads one or more FHIR Bundles as JSON Lines, with one Observation in each line. It holds one entry at a time.
type Bundle struct {
	// AtEnd, if set, learns how many entries had another resource, and whether the last Bundle links to a next page.
	AtEnd func(others int, hasNextPage bool)

	others      int
	hasNextPage bool
	input       *io.LimitedReader
	decoder     *jsontext.Decoder
	line        []byte // what is left of the current one
}

// maxEntryBytes bounds the memory for one entry, which may be a whole document.
const maxEntryBytes = 64 << 20

// NewBundle returns a reader for the Observations in s, whose IsBundle is true.
func NewBundle(s *Reader) *Bundle {
	if head, _ := s.buffered.Peek(len(byteOrderMark)); string(head) == byteOrderMark {
		_, _ = io.CopyN(io.Discard, s, int64(len(head))) // those bytes are buffered
	}
	b := &Bundle{input: &io.LimitedReader{R: s}}
	b.decoder = jsontext.NewDecoder(b.input)
	return b
}

// Read implements io.Reader.
func (b *Bundle) Read(p []byte) (int, error) {
	for len(b.line) == 0 {
		b.input.N = maxEntryBytes
		err := b.advance()
		if err == io.EOF && b.AtEnd != nil {
			b.AtEnd(b.others, b.hasNextPage)
			b.AtEnd = nil
		}
		if err != nil {
			return 0, b.explain(err)
		}
	}
	n := copy(p, b.line)
	b.line = b.line[n:]
	return n, nil
}

// advance reads the next token or member. Depth 1 is inside a Bundle, and depth 2 inside its list of entries.
func (b *Bundle) advance() error {
	d := b.decoder
	if d.StackDepth() == 2 && d.PeekKind() == '{' {
		return b.readEntry()
	}
	token, err := d.ReadToken()
	if err != nil {
		return err
	}
	if isMember := d.StackDepth() == 1 && token.Kind() == '"'; !isMember {
		b.hasNextPage = b.hasNextPage && token.Kind() != '{' // the next page may follow in the same file
		return nil
	}

	switch name := token.String(); {
	case name == "entry" && d.PeekKind() == '[':
		return nil
	case name == "link":
		var links []struct{ Relation string }
		value, err := d.ReadValue()
		isList := json.Unmarshal(value, &links) == nil // links of another shape name no page
		b.hasNextPage = isList && slices.Contains(links, struct{ Relation string }{"next"})
		return err
	}
	return d.SkipValue()
}

func (b *Bundle) readEntry() error {
	value, err := b.decoder.ReadValue()
	if err != nil {
		return err
	}
	var entry struct{ Resource jsontext.Value }
	var resource struct{ ResourceType string }
	if json.Unmarshal(value, &entry) != nil || json.Unmarshal(entry.Resource, &resource) != nil ||
		resource.ResourceType != "Observation" && resource.ResourceType != "Bundle" {
		b.others++
		return nil //nolint:nilerr // an entry without a resource is counted like any other that is no result
	}
	// A nested Bundle becomes a line too, which is rejected, so that its results are not lost unseen.
	err = entry.Resource.Compact()
	b.line = append(entry.Resource, '\n')
	return err
}

func (b *Bundle) explain(err error) error {
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case b.input.N == 0:
		return errs.New(errs.TooLarge, "bad-bundle", "an entry of the FHIR Bundle is larger than %d bytes",
			maxEntryBytes).WithHint("export only the Observations")
	case isSyntax:
		return errs.New(errs.Invalid, "bad-bundle", "the FHIR Bundle is cut off or damaged near byte %d",
			syntax.ByteOffset).WithHint("send the complete file, in UTF-8")
	}
	return err
}
