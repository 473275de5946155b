package reject

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/assaydb/assay/ingest/tempfile"
)

// FileName is the side file that stores a delivery's rejects: a version line, then one JSON Record per line, compressed
// with Zstandard.
const (
	FileName    = "rejects.ndjson.zst"
	versionLine = `{"assay_rejects":1}`
)

// Log collects the rejects of a load in a temporary file, which the first Add creates.
type Log struct {
	Summary
	Dir string // for the temporary file

	file *tempfile.File
	z    *zstd.Encoder
}

// Add appends a reject.
func (l *Log) Add(r Record) (err error) {
	if l.file == nil {
		l.file = tempfile.New(l.Dir)
		if l.z, err = newFileWriter(l.file); err != nil {
			return fmt.Errorf("store rejects: %w", err)
		}
	}

	l.Count++
	l.Bytes += r.span
	l.Lines += max(1, r.lines)
	l.Problems.Add(&r)
	if len(l.First) < MaxFirst {
		l.First = append(l.First, abbreviate(r))
	}

	if err := json.NewEncoder(l.z).Encode(r); err != nil {
		return fmt.Errorf("store rejects: %w", err)
	}
	return nil
}

// CopyTo finishes the log and writes the rejects file to w.
func (l *Log) CopyTo(w io.Writer) error {
	if err := l.z.Close(); err != nil {
		return err
	}
	_, err := io.Copy(w, l.file.Reader())
	return err
}

// Close removes the temporary file.
func (l *Log) Close() { l.file.Close() }

// MaxFirst is the number of rejects quoted in a receipt or an error.
const MaxFirst = 10

// Summary holds the totals of a Log.
type Summary struct {
	Count int64
	Bytes int64
	Lines int64 // exceeds Count if broken quotes joined lines
	First []Record
	Problems
}

// newFileWriter starts a rejects file.
func newFileWriter(w io.Writer) (*zstd.Encoder, error) {
	z, err := zstd.NewWriter(w, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true),
		zstd.WithWindowSize(256<<10))
	if err != nil {
		return nil, err
	}
	_, err = z.Write([]byte(versionLine + "\n"))
	return z, err
}
