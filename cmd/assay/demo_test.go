package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/assaydb/assay/storage/errs"
)

// A demo empties only the directory of a finished demo.
func TestDemoEmptiesOnlyItsOwnDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "demo")
	if err := resetDemoDir(dir); err != nil {
		t.Fatal(err)
	}

	n := start(t, filepath.Join(dir, demoNode))
	if err := resetDemoDir(dir); !errs.Is(err, errs.Conflict) {
		t.Errorf("while a demo runs: %v", err)
	}
	if _, err := os.Stat(filepath.Join(dir, demoNode, "raft")); err != nil {
		t.Errorf("the running demo's files: %v", err)
	}

	n.close()
	if err := resetDemoDir(dir); err != nil {
		t.Errorf("after it has ended: %v", err)
	}

	other := t.TempDir()
	if err := os.WriteFile(filepath.Join(other, "mine"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := resetDemoDir(other); err == nil {
		t.Error("an unrelated directory was emptied")
	}
}
