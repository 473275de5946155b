package ingest

import (
	"bytes"
	"context"
	"io"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
)

// Preview is Sniff for a partial file. head is the data received so far, and whole is true if it is complete. Preview
// examines the complete lines within the first limit decoded bytes. Parquet and ZIP files must be complete.
func Preview(ctx context.Context, head io.Reader, whole bool, limit int64, opts Options) (*Sniffed, error) {
	body, err := source.Open(head, "", source.Limits{})
	if err != nil {
		return nil, err
	}
	defer body.Close()

	if format, err := body.Format(); err == nil && format == source.Parquet || body.IsZip() {
		if !whole {
			return nil, errs.New(errs.Conflict, "preview-too-early",
				"Parquet, Excel and ZIP files are read from the end, so the preview needs the whole file")
		}
		return Sniff(ctx, body, opts)
	}

	var lines io.Reader = body
	if body.IsBundle() { // a part of one would be no JSON
		lines, opts.Preset = source.NewBundle(body), dialect.PresetFHIR
	}
	text, err := io.ReadAll(io.LimitReader(lines, limit+1))
	cut := !whole
	switch {
	case int64(len(text)) > limit:
		cut = true
	case err != nil && (whole || len(text) == 0):
		return nil, err // a truncated archive is expected while the upload is incomplete
	}

	if cut {
		text = completeLines(text[:min(int64(len(text)), limit)])
	}
	return Sniff(ctx, bytes.NewReader(text), opts)
}

// completeLines truncates b after its last line ending. UTF-16 is truncated between code units instead.
func completeLines(b []byte) []byte {
	if bytes.IndexByte(b[:min(len(b), 256)], 0) >= 0 || bytes.HasPrefix(b, []byte{0xff, 0xfe}) ||
		bytes.HasPrefix(b, []byte{0xfe, 0xff}) {
		return b[:len(b)&^1]
	}
	if at := bytes.LastIndexAny(b, "\r\n"); at >= 0 {
		return b[:at+1]
	}
	return b
}
