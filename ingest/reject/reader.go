package reject

import (
	"bufio"
	"encoding/base64"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/assaydb/assay/storage/errs"
)

// Format is an output format for rejects.
type Format uint8

// The output formats.
const (
	NDJSON Format = iota
	CSV
)

// Reader reads a rejects file.
type Reader struct {
	r       *bufio.Reader
	release func()
}

// NewReader takes ownership of file, even on error.
func NewReader(file io.ReadCloser) (*Reader, error) {
	z, err := zstd.NewReader(file, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
	if err != nil {
		file.Close()
		return nil, err
	}

	r := &Reader{r: bufio.NewReaderSize(z, 64<<10), release: func() {
		z.Close()
		file.Close()
	}}
	if head, err := r.r.ReadString('\n'); err != nil || head != versionLine+"\n" {
		r.Close()
		return nil, errs.New(errs.Corrupt, "bad-rejects", "the rejects file does not begin with its format version")
	}
	return r, nil
}

// Close closes the file.
func (r *Reader) Close() { r.release() }

// Empty returns a Reader without records.
func Empty() *Reader { return &Reader{r: bufio.NewReader(strings.NewReader("")), release: func() {}} }

// Each calls fn for every record, in file order.
func (r *Reader) Each(fn func(*Record) error) error {
	dec := json.NewDecoder(r.r)
	for {
		var rec Record
		if err := dec.Decode(&rec); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return errs.New(errs.Corrupt, "bad-rejects", "the rejects file cannot be read: %w", err)
		}
		if err := fn(&rec); err != nil {
			return err
		}
	}
}

// Export writes all records to w.
func (r *Reader) Export(w io.Writer, format Format) error {
	if format == NDJSON {
		_, err := io.Copy(w, r.r)
		return err
	}

	out := csv.NewWriter(w)
	if err := out.Write([]string{"line", "byte_offset", "column", "reason", "raw", "raw_base64"}); err != nil {
		return err
	}
	err := r.Each(func(rec *Record) error {
		line, offset := strconv.FormatInt(rec.Line, 10), strconv.FormatInt(rec.ByteOffset, 10)
		encoded := base64.StdEncoding.EncodeToString(rec.RawBase64)
		return out.Write([]string{line, offset, rec.Column, rec.Reason, rec.Raw, encoded})
	})
	if err != nil {
		return err
	}
	out.Flush()
	return out.Error()
}
