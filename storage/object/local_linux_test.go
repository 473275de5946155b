package object_test

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/assaydb/assay/storage/object"
)

// TestOnlyFilesAreObjects checks that a symlink or pipe in the directory cannot expose other files or block a reader.
func TestOnlyFilesAreObjects(t *testing.T) {
	dir, elsewhere := t.TempDir(), filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(elsewhere, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "b.csv"), []byte("a\n1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(elsewhere, filepath.Join(dir, "a.csv")); err != nil {
		t.Fatal(err)
	}

	if err := syscall.Mkfifo(filepath.Join(dir, "c.csv"), 0o600); err != nil {
		t.Fatal(err)
	}

	f, err := object.OpenLocal(dir)
	if err != nil {
		t.Fatal(err)
	}

	page, err := f.List(t.Context(), "", "")
	if err != nil || len(page.Items) != 1 || page.Items[0].Key != "b.csv" {
		t.Errorf("%+v, %v", page, err)
	}
}
