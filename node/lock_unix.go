//go:build unix

package node

import (
	"bytes"
	"fmt"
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

// lockIdentity differs for a copy of the file, and after a restart of the machine.
func lockIdentity(f *os.File) string {
	var stat syscall.Stat_t
	_ = syscall.Fstat(int(f.Fd()), &stat)                     // the file is open
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // only Linux has it
	return fmt.Sprintf("%s/%d", bytes.TrimSpace(boot), stat.Ino)
}
