//go:build linux || darwin

package diskspace_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
)

const exabyte = 1 << 60

func TestReserve(t *testing.T) {
	dir := t.TempDir()
	for name, c := range map[string]struct {
		reserve *diskspace.Reserve
		full    bool
	}{
		"none":         {nil, false},
		"room":         {diskspace.NewReserve(dir, 1), false},
		"reached":      {diskspace.NewReserve(dir, exabyte), true},
		"unknown disk": {diskspace.NewReserve(filepath.Join(dir, "missing"), exabyte), false},
	} {
		_, readErr := io.ReadAll(c.reserve.Reader(strings.NewReader("rows")))
		for _, err := range []error{c.reserve.Check(1), readErr} {
			full := errs.Is(err, errs.DiskFull) && errors.Is(err, syscall.ENOSPC)
			if full != c.full || !full && err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	if diskspace.NewReserve(dir, 1).Check(exabyte) == nil {
		t.Error("a write larger than the disk is admitted")
	}
}

func TestBallast(t *testing.T) {
	dir := t.TempDir()
	if u, _ := diskspace.UsageOf(dir); u.Free < 64<<20 {
		t.Skip("the disk has no room for a ballast")
	}
	for _, c := range []struct {
		reserve, catalog int64
		want             bool
	}{
		{exabyte, 0, false}, // it is not taken from the reserve
		{1, 0, true},
		{exabyte, 0, true},  // nor released merely because the reserve is in use
		{1, exabyte, false}, // but when a snapshot would not fit
	} {
		err := diskspace.NewReserve(dir, c.reserve).Balance(c.catalog)
		if _, absent := os.Stat(filepath.Join(dir, "BALLAST")); err != nil || (absent == nil) != c.want {
			t.Errorf("%+v: %v, %v", c, err, absent)
		}
	}
}

func TestCheckEvictsTheCacheBeforeItRefuses(t *testing.T) {
	for _, urgent := range []bool{false, true} {
		dir, asked := t.TempDir(), int64(0)
		reserve := diskspace.NewReserve(dir, 1)
		reserve.SetEvict(func(bytes int64) { asked = bytes })
		if urgent {
			reserve = reserve.Urgent()
		}
		if err := reserve.Check(1); err != nil || asked != 0 {
			t.Errorf("a write that fits asked for %d bytes: %v", asked, err)
		}
		if err := reserve.Check(exabyte); err == nil || asked <= exabyte/2 || asked >= exabyte {
			t.Errorf("a write that does not fit asked for %d bytes: %v", asked, err)
		}
	}
}
