package spill

import (
	"errors"
	"fmt"
	"io"
	"syscall"

	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
)

// checkEveryBytes is how much is written to a file between two looks at the disk's free space.
const checkEveryBytes = 256 << 10

// Guard returns a writer to a spill file that stays out of the disk's reserve. reserve may be nil.
func Guard(file io.Writer, reserve *diskspace.Reserve) io.Writer {
	return &guardedWriter{file: file, reserve: reserve}
}

type guardedWriter struct {
	file    io.Writer
	reserve *diskspace.Reserve
	allowed int // bytes that may follow without another check
}

func (w *guardedWriter) Write(b []byte) (int, error) {
	if len(b) > w.allowed {
		next := max(len(b), checkEveryBytes)
		if err := w.reserve.Check(int64(next)); err != nil {
			return 0, err
		}
		w.allowed = next
	}
	w.allowed -= len(b)
	return w.file.Write(b)
}

// DiskError describes a failed action on a spill file. A full disk is reported as errs.DiskFull.
func DiskError(action string, err error) error {
	if !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%s: %w", action, err)
	}
	return errs.New(errs.DiskFull, "disk-full", "the query exceeds its memory, and the disk has no room for the rest").
		WithHint("read fewer rows or columns, raise --query-memory, or free disk space")
}
