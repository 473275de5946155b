package inbox

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// errorsDir has a directory for each inbox of the catalog, named by its ID. No inbox's name starts with a dot.
const errorsDir = ".errors"

// errorTexts is the directory in which a node keeps the objects that it has refused, for the text of their errors.
type errorTexts string

func (b *Inboxes) errorTextsOf(id string) errorTexts {
	return errorTexts(filepath.Join(b.cfg.Dir, errorsDir, id))
}

func (dir errorTexts) save(o Object) error {
	if o.Error != "" {
		return writeObject(string(dir), o)
	}
	if o.Code == "" {
		os.Remove(objectPath(string(dir), o.Key))
	}
	return nil
}

// explain returns the text of an object's error.
func (dir errorTexts) explain(o Object) string {
	if o.State == Withdrawn {
		return errWithdrawn().Error()
	}
	if o.Code == "" {
		return ""
	}

	own, err := readObject(objectPath(string(dir), o.Key))
	if err != nil || own.Code != o.Code || !own.Modified.Equal(o.Modified) {
		return "it failed with " + o.Code + " on another node or before a restore; a retry shows the details"
	}
	return own.Error
}

// Redact passes the recorded errors of all objects through scrub. One may quote a record that was taken for a header.
func (b *Inboxes) Redact(scrub func(string) string) error {
	dirs, err := os.ReadDir(filepath.Join(b.cfg.Dir, errorsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, d := range dirs {
		dir := filepath.Join(b.cfg.Dir, errorsDir, d.Name())
		objects, err := readObjects(dir, b.cfg.Logger)
		if err != nil {
			return err
		}
		for _, o := range objects {
			if clean := scrub(o.Error); clean != o.Error {
				o.Error = clean
				if err := writeObject(dir, o); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
