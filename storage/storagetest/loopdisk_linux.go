package storagetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/assaydb/assay/storage/testtier"
)

// LoopDisk is an ext4 file system on a loop device. It can lose power, hang or fill up.
type LoopDisk struct{ Image, Mount string }

// NewLoopDisk makes and mounts one of the given size, or skips the test where that is not allowed.
func NewLoopDisk(t testing.TB, bytes int64) *LoopDisk {
	t.Helper()
	testtier.Integration(t, "needs root")
	if os.Geteuid() != 0 {
		t.Skip("mounting a file system requires root")
	}

	parent := t.TempDir()
	d := &LoopDisk{filepath.Join(t.TempDir(), "disk.img"), filepath.Join(parent, "disk")}
	if err := os.Mkdir(d.Mount, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(d.Image, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(d.Image, bytes); err != nil {
		t.Fatal(err)
	}

	if out, err := exec.Command("mkfs.ext4", "-q", "-F", d.Image).CombinedOutput(); err != nil {
		t.Skipf("no ext4 here: %v %s", err, out)
	}

	// A mount namespace created in the meantime, by a container for example, gets a copy of the mount and would keep
	// the file system alive. Under a shared mount, unmounting propagates to the copy.
	if out, err := exec.Command("mount", "--bind", "--make-shared", parent, parent).CombinedOutput(); err != nil {
		t.Skipf("nothing can be mounted here: %v %s", err, out)
	}
	t.Cleanup(func() { _ = exec.Command("umount", parent).Run() })
	if out, err := d.attach(); err != nil {
		t.Skipf("no loop devices here: %v %s", err, out)
	}
	t.Cleanup(func() { _, _ = d.detach() })
	return d
}

// CutPower drops everything that was not synced, as a power cut would: EXT4_IOC_SHUTDOWN without flushing the journal.
func (d *LoopDisk) CutPower(t testing.TB) {
	t.Helper()
	const shutdown, noLogFlush = 0x8004587d, 2
	f, err := os.Open(d.Mount)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	flag := uint32(noLogFlush)
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), shutdown, uintptr(unsafe.Pointer(&flag))); errno != 0 {
		t.Skipf("this kernel cannot shut ext4 down: %v", errno)
	}
}

// Freeze blocks all writes until Thaw, like a hung disk.
func (d *LoopDisk) Freeze() error { return d.control(0xc0045877) } // FIFREEZE

// Thaw undoes Freeze. It does nothing if the disk is not frozen.
func (d *LoopDisk) Thaw() { _ = d.control(0xc0045878) } // FITHAW

func (d *LoopDisk) control(request uintptr) error {
	f, err := os.Open(d.Mount)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), request, 0); errno != 0 {
		return errno
	}
	return nil
}

// Remount brings the disk back. Nothing may have files open on it.
func (d *LoopDisk) Remount(t testing.TB) {
	t.Helper()
	if out, err := d.detach(); err != nil {
		t.Fatalf("unmount: %v %sopen here: %q", err, out, d.openFiles())
	}
	// A mount namespace may still keep the file system that has lost its power. For the same file, mount returns that.
	if out, err := exec.Command("cp", "--sparse=always", d.Image, d.Image+".new").CombinedOutput(); err != nil {
		t.Fatalf("copy the disk: %v %s", err, out)
	}
	if err := os.Rename(d.Image+".new", d.Image); err != nil {
		t.Fatal(err)
	}
	if out, err := d.attach(); err != nil {
		t.Fatalf("mount again: %v %s", err, out)
	}
}

func (d *LoopDisk) attach() ([]byte, error) {
	return exec.Command("mount", "-o", "loop", d.Image, d.Mount).CombinedOutput()
}

// openFiles lists the files that this process has leaked on the disk.
func (d *LoopDisk) openFiles() []string {
	var out []string
	fds, _ := filepath.Glob("/proc/self/fd/*")
	for _, fd := range fds {
		if name, err := os.Readlink(fd); err == nil && strings.HasPrefix(name, d.Mount) {
			out = append(out, name)
		}
	}
	return out
}

// detach retries for a while, because a killed process releases its files only when it has exited.
func (d *LoopDisk) detach() (out []byte, err error) {
	for range 100 {
		if out, err = exec.Command("umount", d.Mount).CombinedOutput(); err == nil {
			return out, nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	return out, err
}
