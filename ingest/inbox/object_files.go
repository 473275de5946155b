package inbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"

	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
)

// A node keeps an object in a file of its own for the text of its error. Below format level 4, such files were all of
// an inbox's progress.
const (
	recordKind    = "inbox-object"
	recordVersion = 1
	recordSuffix  = ".object"
)

// readObjects returns the objects in a directory, which may be absent. It skips damaged ones.
func readObjects(dir string, log *slog.Logger) (objects []Object, _ error) {
	names, err := durable.Names(dir, recordSuffix)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, name := range names {
		if o, err := readObject(filepath.Join(dir, name+recordSuffix)); err != nil {
			log.Warn("a record of an inbox cannot be read", "record", name, "error", err)
		} else {
			objects = append(objects, o)
		}
	}
	return objects, nil
}

func objectPath(dir, key string) string { return filepath.Join(dir, hashOf(key)+recordSuffix) }

func readObject(path string) (o Object, _ error) {
	version, text, err := durable.Read(path, recordKind)
	if err != nil {
		return o, err
	}
	if version != recordVersion {
		return o, errs.New(errs.Corrupt, "inbox-version", "the record has version %d, this node reads %d",
			version, recordVersion)
	}
	err = json.Unmarshal(text, &o)
	return o, err
}

func writeObject(dir string, o Object) error {
	text, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("record an object: %w", err)
	}
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	return durable.Write(objectPath(dir, o.Key), recordKind, recordVersion, append(text, '\n'))
}
