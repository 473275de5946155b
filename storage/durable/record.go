package durable

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/zeebo/xxh3"
)

// tempSuffix marks a record that is being written, or that a crash interrupted.
const tempSuffix = ".tmp"

// maxHeaderBytes bounds a record's first line.
const maxHeaderBytes = 128

// Write atomically creates or replaces the record at path. If it returns nil, the record survives a power cut.
func Write(path, kind string, version int, body []byte) error {
	f, err := os.OpenFile(path+tempSuffix, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return fmt.Errorf("write the %s record: %w", kind, err)
	}

	_, err = f.Write(append([]byte(header(kind, version, body)), body...))
	failpoint.Hit("record/written")
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write the %s record: %w", kind, err)
	}

	failpoint.Hit("record/synced")
	if err := os.Rename(f.Name(), path); err != nil {
		return fmt.Errorf("write the %s record: %w", kind, err)
	}

	failpoint.Hit("record/renamed")
	err = SyncDir(filepath.Dir(path))
	failpoint.Hit("record/durable")
	return err
}

// Remove deletes the record at path, if it exists, and what a crash has left of writing it. It does not sync.
func Remove(path string) error { return errors.Join(os.RemoveAll(path), os.RemoveAll(path+tempSuffix)) }

func header(kind string, version int, body []byte) string {
	what := fmt.Sprintf("assay %s %d", kind, version)
	return fmt.Sprintf("%s %016x\n", what, xxh3.HashSeed(body, xxh3.HashString(what)))
}

// Read returns a record's version and body. An absent file is fs.ErrNotExist; one that is damaged or of another kind is
// Corrupt.
func Read(path, kind string) (version int, body []byte, err error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return 0, nil, fmt.Errorf("read the %s record: %w", kind, err)
	}
	version, body, err = Parse(raw, kind)
	if err != nil {
		return 0, nil, errs.New(errs.Corrupt, "bad-record", "%s: %w", path, err)
	}
	return version, body, nil
}

// Parse decodes and verifies the contents of a record file.
func Parse(raw []byte, kind string) (version int, body []byte, err error) {
	line, body, ok := bytes.Cut(raw, []byte{'\n'})
	if !ok || len(line) > maxHeaderBytes {
		return 0, nil, errors.New("the record has no header line")
	}
	found := ""
	if _, err := fmt.Sscanf(string(line), "assay %s %d", &found, &version); err != nil || found != kind {
		return 0, nil, fmt.Errorf("not a record of kind %s", kind)
	}
	if string(line)+"\n" != header(kind, version, body) {
		return 0, nil, errors.New("its checksum does not match")
	}
	return version, body, nil
}

// Names lists the records in dir that end in suffix, with the suffix removed. It deletes temporary files left by a
// crash.
func Names(dir, suffix string) ([]string, error) {
	all, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, err)
	}

	var out []string
	for _, e := range all {
		if strings.HasSuffix(e.Name(), suffix+tempSuffix) {
			if err := os.Remove(filepath.Join(dir, e.Name())); err != nil {
				return nil, fmt.Errorf("remove a leftover: %w", err)
			}
			continue
		}
		if name, ok := strings.CutSuffix(e.Name(), suffix); ok {
			out = append(out, name)
		}
	}
	return out, nil
}

// SyncDir makes the entries of a directory durable.
func SyncDir(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync directory %s: %w", path, err)
	}
	return nil
}

// MkdirAll creates a directory and any missing ancestors, and syncs its parent.
func MkdirAll(path string) error {
	if err := os.MkdirAll(path, 0o750); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}
	return SyncDir(filepath.Dir(path))
}
