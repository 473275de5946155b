package rows

import (
	"context"
	"errors"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
)

// Sample returns the first well-formed records of a file, or of its head, as text. It uses up the file's scanner.
func Sample(ctx context.Context, file *dialect.File) (sample [][]string, _ error) {
	reader := Scan(ctx, file)
	defer reader.Close()
	for !dialect.IsFullSample(sample) {
		chunk, err := reader.Next()
		if errors.Is(err, dialect.ErrEndOfHead) {
			break
		} else if chunk == nil {
			return sample, err
		}
		for _, rec := range chunk.Records {
			if rec.Fault == csvscan.NoFault && int(rec.Fields) >= file.Width {
				sample = append(sample, file.Cells(&chunk.Chunk, &rec))
			}
		}
	}
	return sample, nil
}
