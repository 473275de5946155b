package object_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

func TestReadOnlyChangesNothing(t *testing.T) {
	ctx, dir := t.Context(), filepath.Join(t.TempDir(), "mirror")
	s, err := object.OpenReadOnly(ctx, "file://"+filepath.ToSlash(dir), nil)
	if err != nil {
		t.Fatal(err)
	}

	body := strings.NewReader("x")
	for i, err := range []error{
		s.Put(ctx, "k", body), s.PutIfAbsent(ctx, "k", body), s.Upload(ctx, "k", body), s.Copy(ctx, "k", "l"),
		s.Delete(ctx, "k"),
	} {
		if !errs.Is(err, errs.Denied) {
			t.Errorf("write %d: %v", i, err)
		}
	}
	if _, err := s.Head(ctx, "k"); !errs.Is(err, errs.NotFound) {
		t.Errorf("a read: %v", err)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the directory was created")
	}
}
