package dialect

import (
	"bytes"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/source"
)

const warnUTF16 = "the file has no byte order mark and was read as UTF-16, since every second byte of it is zero; " +
	"declare encoding= to be sure"

const warnWindows1252 = "the file is not UTF-8 and was read as Windows-1252; declare encoding= to be sure"

// decode detects the charset and returns the UTF-8 text after the byte order mark.
func (f *File) decode(r io.Reader, charset source.Charset, opts *Options) (*source.Text, *peeker, error) {
	raw, err := newPeeker(r, headBytes)
	if err != nil {
		return nil, nil, err
	}
	if charset == "" {
		if charset, err = f.pickCharset(raw.head, raw.whole(), opts.Charset); err != nil {
			return nil, nil, err
		}
	}

	chars, err := source.NewText(raw, charset)
	if err != nil {
		return nil, nil, err
	}

	f.BaseOffset = chars.Skipped
	begun, err := newPeeker(chars, headBytes)
	return chars, begun, err
}

// pickCharset honors a declaration or byte order mark. Otherwise a head that has no UTF-8 sequences and is plausible
// Windows-1252 is read as that, with a warning. Isolated bad bytes in UTF-8 reject their rows instead.
func (f *File) pickCharset(head []byte, whole bool, declared string) (source.Charset, error) {
	c, err := source.ParseCharset(declared)
	if err != nil || c != "" {
		return c, err
	}
	if len(head) >= 2 && (head[0] == 0xff && head[1] == 0xfe || head[0] == 0xfe && head[1] == 0xff) {
		return "", nil
	}
	if c := source.LooksUTF16(head); c != "" {
		f.guessedUTF16 = true
		f.Warnings = append(f.Warnings, warnUTF16)
		return c, nil
	}

	// The only é of a file can be its last byte, where it looks like the start of a UTF-8 sequence.
	if utf8.Valid(head) || !whole && utf8.Valid(source.TrimPartialRune(head)) ||
		bytes.HasPrefix(head, []byte("\ufeff")) {
		return "", nil
	}
	if usual := f.usualCharset(head); usual != "" {
		f.charsetDeclared = true
		return usual, nil
	}
	if err := source.CheckCodePage(head); err != nil || !source.LooksWindows1252(head) {
		return "", err
	}

	warning := warnWindows1252
	if doubt := source.DescribeAmbiguity(head); doubt != "" {
		warning += ": " + doubt
	}
	f.Warnings = append(f.Warnings, warning)
	return source.Windows1252, nil
}

// explainCharset records why the charset was chosen.
func (f *File) explainCharset(chars *source.Text, opts *Options) {
	e := Evidence{
		What:       "encoding",
		Value:      string(chars.Charset),
		Confidence: 0.95,
		Why:        "every byte looked at is valid UTF-8",
	}
	switch {
	case opts.Charset != "":
		e.Confidence, e.Why = certain, "declared"
	case chars.Marked:
		e.Confidence, e.Why, e.Line = certain, "the file begins with its byte order mark", 1
	case f.guessedUTF16:
		e.Confidence, e.Why = 0.9, "there is no byte order mark, and every second byte is zero"
	case chars.Charset == source.Windows1252:
		e.Confidence, e.Why = 0.7, "some bytes are no UTF-8, and all of them are letters or signs of Windows-1252"
	}
	f.Evidence = append([]Evidence{e}, f.Evidence...)
}

// CharsetEvidence accumulates what a whole file shows about its charset. The head alone may be pure ASCII.
type CharsetEvidence struct {
	InvalidUTF8 int64 // records that are not valid UTF-8
	survey      source.Survey
}

// Observe examines a chunk's non-ASCII bytes.
func (e *CharsetEvidence) Observe(ch *csvscan.Chunk) {
	if ch.High {
		e.survey.Observe(ch.Data)
	}
}

// Merge adds evidence from another part of the file.
func (e *CharsetEvidence) Merge(other CharsetEvidence) {
	e.InvalidUTF8 += other.InvalidUTF8
	e.survey.Merge(other.survey)
}

// BetterCharset returns the charset in which the file must be read again, or "" if the current one stands.
func (f *File) BetterCharset(e CharsetEvidence) source.Charset {
	assumedUTF8 := !f.charsetDeclared && f.Parquet == nil && f.Dialect.Charset == string(source.UTF8)
	if assumedUTF8 && e.InvalidUTF8 > 0 && e.survey.IsWindows1252() {
		return source.Windows1252
	}
	return ""
}

// CheckCharset refuses a file whose text after the head is evidently in a code page other than Windows-1252.
func (f *File) CheckCharset(e CharsetEvidence) error {
	if f.charsetDeclared || f.Parquet != nil || f.Dialect.Charset != string(source.UTF8) || e.InvalidUTF8 == 0 {
		return nil
	}
	return e.survey.CheckCodePage()
}

// CharsetWarnings warns if the charset was guessed.
func (f *File) CharsetWarnings() []string {
	switch {
	case f.guessedUTF16:
		return []string{warnUTF16}
	case !f.charsetDeclared && f.Dialect.Charset == string(source.Windows1252):
		for _, warning := range f.Warnings {
			if strings.HasPrefix(warning, warnWindows1252) {
				return []string{warning}
			}
		}
		return []string{warnWindows1252}
	}
	return nil
}
