//go:build unix

package node

import (
	"os"
	"syscall"

	"github.com/assaydb/assay/storage/errs"
)

func lockExclusively(f *os.File) error {
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return errs.New(errs.Conflict, "folder-in-use", "the data directory is in use by another process (%s): %w",
			f.Name(), err)
	}
	return nil
}
