package upload

import (
	"context"
	"io"
	"os"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// PreviewBytes is how much of an upload Preview requires, and how many decoded bytes it examines.
const PreviewBytes = 1 << 20

// Preview shows the beginning of an upload as a table.
func (s *Store) Preview(ctx context.Context, id schema.ID, opts ingest.Options) (*ingest.Sniffed, error) {
	return s.Examine(ctx, id, PreviewBytes, opts)
}

// Examine is Preview for up to limit bytes.
func (s *Store) Examine(ctx context.Context, id schema.ID, limit int64, opts ingest.Options) (*ingest.Sniffed, error) {
	u, err := s.Get(id)
	if err != nil {
		return nil, err
	}
	if u.Delivery != nil {
		return nil, errs.New(errs.Gone, "upload-loaded", "upload %s is loaded and its bytes are gone", id).
			WithHint("query the table")
	}
	if needed := min(PreviewBytes, u.Length); u.Offset < needed {
		return nil, errs.New(errs.Conflict, "preview-too-early",
			"a preview needs the first %d bytes; the upload has %d", needed, u.Offset)
	}

	f, err := os.Open(s.path(id, dataSuffix))
	if err != nil {
		return nil, diskError("read the upload", err)
	}
	defer f.Close()
	return ingest.Preview(ctx, io.LimitReader(f, u.Offset), u.Complete, limit, opts)
}
