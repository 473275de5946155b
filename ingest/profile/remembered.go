package profile

import (
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// RememberedKind is the kind of catalog document that stores a source's Remembered columns, under the source's name.
const RememberedKind = catalog.RememberedKind

const (
	rememberedVersion = 1
	// maxRemembered bounds the headers per table and source. The oldest is forgotten first.
	maxRemembered = 8
	// maxRememberedBytes bounds their document, which every node keeps in memory.
	maxRememberedBytes = 64 << 10
)

// Remembered is the reading under which a source's file with one header has loaded. Unlike a Mapping it needs no right
// to manage the table: it does only what the sender could ask for with every file.
type Remembered struct {
	Header []string `json:"header"`
	Reading
	By string    `json:"by,omitempty"`
	At time.Time `json:"at"`
}

type storedRemembered struct {
	Remembered
	NextColumn uint32 `json:"next_column"` // of the table at that time

	Empty []string `json:"empty,omitempty"` // headings that were left out while they had no cell
}

type rememberedDocument struct {
	Version int                `json:"version"`
	Headers []storedRemembered `json:"headers"` // newest first
}

func decodeRemembered(body string) ([]storedRemembered, error) {
	var doc rememberedDocument
	if err := storedjson.Decode(body, &doc, "the source's remembered columns"); err != nil {
		return nil, err
	}
	if doc.Version != rememberedVersion {
		return nil, errs.New(errs.Corrupt, "bad-mapping", "remembered columns of version %d cannot be read",
			doc.Version)
	}
	return doc.Headers, nil
}

// DecodeRemembered reads a document of RememberedKind.
func DecodeRemembered(body string) (all []Remembered, err error) {
	stored, err := decodeRemembered(body)
	for _, s := range stored {
		all = append(all, s.Remembered)
	}
	return all, err
}

func rememberedOf(snap *catalog.Snapshot, t *schema.Table, source string) ([]storedRemembered, error) {
	d, ok := snap.Document(RememberedKind, t.ID, source)
	if !ok {
		return nil, nil
	}
	all, err := decodeRemembered(d.Body)
	if err != nil {
		return nil, errs.As(err).WithHint("forget them with DELETE /v1/tables/%s/remembered-columns/%s, and send "+
			"the file again", url.PathEscape(t.Name), url.PathEscape(source))
	}
	return all, nil
}

// sameHeader ignores order, case and surrounding spaces, as the matching of columns does.
func sameHeader(a, b []string) bool {
	normalized := func(names []string) (out []string) {
		for _, name := range names {
			out = append(out, strings.ToLower(strings.TrimSpace(name)))
		}
		if sorted := slices.Compact(slices.Sorted(slices.Values(out))); len(sorted) == len(out) {
			return sorted
		}
		return out // only their order tells repeated headings apart
	}
	return len(a) == len(b) && slices.Equal(normalized(a), normalized(b))
}

// fits reports whether the table still has the columns, and has not gained one for a field that is left out.
func (s *storedRemembered) fits(t *schema.Table) bool {
	isMissing := func(column string) bool { return t.Column(column) < 0 }
	for _, test := range s.Tests {
		if slices.ContainsFunc(slices.Collect(maps.Values(test.Columns)), isMissing) {
			return false
		}
	}
	for from, to := range s.Columns {
		if to != nil && slices.ContainsFunc(t.FilledColumns(*to), isMissing) {
			return false
		}
		if i := t.Column(from); i >= 0 && t.Columns[i].ID >= s.NextColumn {
			return false
		}
	}
	return true
}

// RememberedReading returns the reading of a source's header, which may be empty.
func RememberedReading(snap *catalog.Snapshot, t *schema.Table, source string, header []string) (Reading, error) {
	all, err := rememberedOf(snap, t, source)
	reading, _ := (&Memory{headers: all}).ConfirmedReading(t, header)
	return reading, err
}

// ConfirmedReading is RememberedReading for a load. It is empty if the table has changed since in a way that calls for
// a new reading. It holds only for a file that has no cell under the headings in empty.
func (m *Memory) ConfirmedReading(t *schema.Table, header []string) (_ Reading, empty []string) {
	for _, s := range m.headers {
		if sameHeader(s.Header, header) && s.fits(t) {
			return s.Reading, s.Empty
		}
	}
	return Reading{}, nil
}

// NearestReading returns the latest reading of a header that has at least two thirds of the given headings. A file
// that gains or loses a test thus raises no question about the others.
func (m *Memory) NearestReading(t *schema.Table, header []string) Reading {
	for _, s := range m.headers {
		known := map[string]bool{}
		for _, heading := range s.Header {
			known[dialect.HeadingKey(heading)] = true
		}
		shared := slices.DeleteFunc(slices.Clone(header), func(h string) bool { return !known[dialect.HeadingKey(h)] })
		if 3*len(shared) >= 2*len(header) && s.fits(t) {
			wasEmpty := func(h string) bool { return slices.Contains(s.Empty, strings.TrimSpace(h)) }
			return s.Within(slices.DeleteFunc(slices.Clone(header), wasEmpty))
		}
	}
	return Reading{}
}

// Remember stores the columns that a sender has confirmed, in place of any for the same header. If it cannot, it
// returns the reason in words for the sender.
func (rs Records) Remember(
	ctx context.Context, t *schema.Table, source string, confirmed Remembered, empty []string,
) (obstacle string) {
	if obstacle := ObstacleToRemembering(source, confirmed.Header, confirmed.Columns); obstacle != "" {
		return obstacle
	}

	known, err := rememberedOf(rs.Receipts.Snapshot(), t, source)
	if err != nil {
		return "the columns that were remembered before cannot be read"
	}
	hasHeader := func(s storedRemembered) bool { return sameHeader(s.Header, confirmed.Header) }
	i := slices.IndexFunc(known, hasHeader)
	isKnown := i >= 0 && known[i].Reading.String() == confirmed.Reading.String() && slices.Equal(known[i].Empty, empty)
	if isKnown && known[i].fits(t) {
		return ""
	}

	known = slices.DeleteFunc(known, hasHeader)
	known = slices.Insert(known, 0, storedRemembered{confirmed, t.NextColumn, empty})
	known = known[:min(len(known), maxRemembered)]
	body, err := json.Marshal(rememberedDocument{rememberedVersion, known})
	for len(body) > maxRememberedBytes && len(known) > 1 {
		known = known[:len(known)-1]
		body, err = json.Marshal(rememberedDocument{rememberedVersion, known})
	}
	if len(body) > maxRememberedBytes {
		return "the header is too long; store them as a mapping"
	}
	if err == nil {
		err = rs.putDocument(ctx, catalog.Document{Kind: RememberedKind, Table: t.ID, Name: source, Body: string(body)})
	}
	if err != nil {
		rs.Logger.Warn("cannot remember the columns", "table", t.Name, "source", source, "error", err)
		return "the catalog did not answer; send them again with the next file"
	}
	return ""
}

// ObstacleToRemembering says why a source's columns cannot be remembered for a header in any table, or returns "".
func ObstacleToRemembering(source string, header []string, columns ColumnMap) string {
	for from := range columns {
		if strings.HasPrefix(from, jsonscan.PathPrefix) {
			return "paths are needed before the header is known; store them as a mapping"
		}
	}
	if source == "" || len(header) == 0 {
		return "that needs a source, and a file with a header"
	}
	return ""
}
