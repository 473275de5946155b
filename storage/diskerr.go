package storage

import (
	"errors"
	"fmt"
	"syscall"

	"github.com/assaydb/assay/storage/errs"
)

// diskError adds context to an operating system error and classifies a full disk, which the node survives, and an I/O
// error, which means that the device lost data. It returns nil if err is nil.
func diskError(op, name string, err error) error {
	switch {
	case err == nil:
		return nil
	case errs.As(err) != nil:
		return fmt.Errorf("%s %s: %w", op, name, err)
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return errs.New(errs.DiskFull, "disk-full", "%s %s: %w", op, name, err).
			WithHint("free space on the data disk or raise the quota; queries keep working and no acknowledged " +
				"data is lost")
	case errors.Is(err, syscall.EIO):
		return errs.New(errs.Internal, "disk-io", "%s %s: the device reports an input/output error: %w", op, name, err).
			WithHint("check the disk and the kernel log")
	}
	return fmt.Errorf("%s %s: %w", op, name, err)
}
