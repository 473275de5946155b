package dialect

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"os"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/batch"
)

// lateDecoder decodes a file that is read only once, and whose head is ASCII. That means the same in UTF-8 and
// Windows-1252, so the choice waits for the first other byte. If this is not UTF-8, it may be an umlaut or damage to a
// UTF-8 file, and the rest waits on disk until it has shown which.
type lateDecoder struct {
	r       io.Reader
	tempDir string
	charset source.Charset // empty while all is ASCII
	recent  []byte         // the last bytes returned, which may begin the deciding word
	spool   *os.File
}

const recentBytes = 64

// postponeCharset returns the reader that the scanner must use for text, of which nothing has been consumed yet.
func (f *File) postponeCharset(chars *source.Text, text *peeker, cfg *Config) io.Reader {
	if cfg.OnePassDir == "" || f.charsetDeclared || chars.Marked || chars.Charset != source.UTF8 || text.whole() {
		return text
	}
	if !batch.IsASCII(text.head[:len(text.head)-utf8.UTFMax]) { // the very last bytes were too few to judge
		return text
	}
	f.late = &lateDecoder{r: text, tempDir: cfg.OnePassDir}
	return f.late
}

// AdoptLateCharset updates the Dialect if the text after the head proved another charset, and returns the warnings
// about that. The scan must have ended.
func (f *File) AdoptLateCharset() []string {
	if f.late == nil || f.late.charset != source.Windows1252 {
		return nil
	}
	f.Dialect.Charset = string(f.late.charset)
	return f.CharsetWarnings()
}

// Read implements io.Reader.
func (d *lateDecoder) Read(p []byte) (int, error) {
	n, err := d.r.Read(p)
	if d.charset != "" {
		return n, err
	}
	if batch.IsASCII(p[:n]) {
		d.recent = append(d.recent[max(0, len(d.recent)-recentBytes):], p[max(0, n-recentBytes):n]...)
		return n, err
	}

	if err := d.decide(p[:n]); err != nil { // an error of the read above recurs
		return 0, err
	}
	return d.r.Read(p)
}

// decide sets the charset, and makes r return the decoded text from first on.
func (d *lateDecoder) decide(first []byte) error {
	rest, err := newPeeker(io.MultiReader(bytes.NewReader(first), d.r), len(first)+utf8.UTFMax)
	if err != nil {
		return err
	}
	d.r, d.charset = rest, source.UTF8
	if utf8.Valid(rest.head) || !rest.whole() && utf8.Valid(source.TrimPartialRune(rest.head)) {
		return nil
	}

	if d.spool, err = os.CreateTemp(d.tempDir, "spool-*"); err != nil {
		return fmt.Errorf("create spool: %w", err)
	}
	var survey source.Survey
	if err := survey.ObserveAll(io.MultiReader(bytes.NewReader(d.recent), io.TeeReader(rest, d.spool))); err != nil {
		return err
	}

	d.r = io.MultiReader(io.NewSectionReader(d.spool, 0, math.MaxInt64), rest)
	if survey.IsWindows1252() {
		d.charset = source.Windows1252
		d.r, err = source.NewText(d.r, d.charset)
	}
	return err
}

func (d *lateDecoder) close() {
	if d.spool != nil {
		os.Remove(d.spool.Name())
		d.spool.Close()
		d.spool = nil
	}
}
