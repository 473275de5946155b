package dialect

import (
	"bytes"
	"cmp"
	"io"

	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
)

// readHead begins to decode the file, and buffers the head of the UTF-8 text after the byte order mark.
func (f *File) readHead(r io.Reader, cfg *Config) error {
	declared, err := source.ParseCharset(cmp.Or(string(cfg.Charset), cfg.Options.Charset))
	if err != nil {
		return err
	}
	usual, _ := source.ParseCharset(cfg.Usual.Charset) // it was checked before it was stored
	if f.text, err = source.NewText(r, declared, usual); err != nil {
		return err
	}

	if f.head, err = io.ReadAll(io.LimitReader(f.text, headBytes)); err == nil && len(f.head) == 0 {
		return errs.New(errs.Invalid, "empty-file", "the file is empty")
	}
	f.BaseOffset, f.whole = f.text.Skipped, len(f.head) < headBytes
	return err
}

// content reads the head and the text that follows it.
func (f *File) content() io.Reader {
	if f.whole {
		return bytes.NewReader(f.head)
	}
	return io.MultiReader(bytes.NewReader(f.head), f.text)
}

// explainCharset records the charset that the head has shown, and why.
func (f *File) explainCharset(opts *Options) {
	f.SettleCharset()
	e := Evidence{What: "encoding", Value: f.Dialect.Charset, Confidence: certain}
	switch {
	case f.text.Marked:
		e.Why, e.Line = "the file begins with its byte order mark", 1
	case opts.Charset != "":
		if e.Why = "declared"; f.text.SeemsUTF8() {
			f.warn("the file was read with encoding=%s, but seems to be UTF-8; if its accented letters are garbled, "+
				"send it again without that option", e.Value)
		}
	case f.text.Charset != source.UTF8:
		e.Why = "the file is not UTF-8, and its source's record says so"
	default:
		e.Confidence, e.Why = 0.95, "every byte looked at is valid UTF-8"
	}
	f.Evidence = append([]Evidence{e}, f.Evidence...)
}

// SettleCharset updates the Dialect, whose charset may show only after a head of ASCII. No scan may be running.
func (f *File) SettleCharset() {
	if f.text != nil {
		f.Dialect.Charset = string(f.text.Charset)
	}
}
