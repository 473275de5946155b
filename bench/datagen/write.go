package datagen

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sync/errgroup"
)

// Progress receives the rows and bytes written since the previous call. It may be called concurrently.
type Progress func(rows, bytes int64)

// WriteCell writes one file with its header.
func (s *Set) WriteCell(ctx context.Context, w io.Writer, c Cell, progress Progress) error {
	buf := append(make([]byte, 0, chunkRows*160), Header...)
	for chunkIndex, rows := int64(0), c.Rows; rows > 0; chunkIndex, rows = chunkIndex+1, rows-chunkRows {
		if err := ctx.Err(); err != nil {
			return err
		}
		buf = s.appendChunk(buf, &c, chunkIndex)
		if _, err := w.Write(buf); err != nil {
			return fmt.Errorf("write %s: %w", c.Path(), err)
		}
		progress.report(min(rows, chunkRows), len(buf))
		buf = buf[:0]
	}
	return nil
}

func (p Progress) report(rows int64, bytes int) {
	if p != nil {
		p(rows, int64(bytes))
	}
}

// WriteFiles writes one file per cell below dir, and the dimension tables hospitals.csv and tests.csv. A file gets its
// name only when it is whole. Workers < 1 means one per CPU.
func (s *Set) WriteFiles(ctx context.Context, dir string, workers int, progress Progress) error {
	if err := s.writeDimensions(dir); err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(workerCount(workers))
	for _, c := range s.cells {
		g.Go(func() error {
			return writeAtomically(filepath.Join(dir, filepath.FromSlash(c.Path())),
				func(w io.Writer) error { return s.WriteCell(ctx, w, c, progress) })
		})
	}
	return g.Wait()
}

// WriteSingleFile writes all rows to dir/labs.csv, beside the dimension tables.
func (s *Set) WriteSingleFile(ctx context.Context, dir string, workers int, progress Progress) error {
	if err := s.writeDimensions(dir); err != nil {
		return err
	}
	return writeAtomically(filepath.Join(dir, "labs.csv"),
		func(w io.Writer) error { return s.WriteSingle(ctx, w, workers, progress) })
}

// WriteSingle writes all rows under one header: by month, hospital and time.
func (s *Set) WriteSingle(ctx context.Context, w io.Writer, workers int, progress Progress) error {
	chunks := func(yield func(chunk) bool) {
		for i := range s.cells {
			c := &s.cells[i]
			for n := int64(0); n*chunkRows < c.Rows; n++ {
				p := chunk{
					rows: min(chunkRows, c.Rows-n*chunkRows),
					text: func(dst []byte) []byte { return s.appendChunk(dst, c, n) },
				}
				if !yield(p) {
					return
				}
			}
		}
	}
	return writeChunks(ctx, w, Header, chunks, workers, progress)
}

func workerCount(workers int) int {
	if workers < 1 {
		return runtime.GOMAXPROCS(0)
	}
	return workers
}

func (s *Set) writeDimensions(dir string) error {
	if err := writeAtomically(filepath.Join(dir, "hospitals.csv"), s.WriteHospitals); err != nil {
		return err
	}
	return writeAtomically(filepath.Join(dir, "tests.csv"), WriteTests)
}

// writeAtomically writes a temporary file and renames it, so an interrupted run leaves no partial file under the final
// name.
func writeAtomically(name string, write func(io.Writer) error) (err error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}

	f, err := os.Create(name + ".partial")
	if err != nil {
		return fmt.Errorf("create file: %w", err)
	}
	defer func() {
		if err != nil {
			f.Close()
			os.Remove(f.Name())
		}
	}()

	if err := write(f); err != nil {
		return err
	}
	if err := f.Close(); err != nil {
		return fmt.Errorf("close %s: %w", name, err)
	}
	return os.Rename(f.Name(), name)
}
