package inbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/durable"
)

const (
	specFile    = "spec.inbox"
	specKind    = "inbox"
	specVersion = 1
	objectsDir  = "objects"
)

// localInbox is an inbox without catalog.CapCatalogInboxes: a directory on one node, as earlier releases read it.
type localInbox struct {
	entry
	progress *fileProgress
}

// ownedSpec is the content of specFile.
type ownedSpec struct {
	Spec
	Owner permit.Owner `json:"owner,omitzero"` // zero unless it is a user
}

func (b *Inboxes) localInboxes() []localInbox {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Collect(maps.Values(b.local))
}

// LocalDefinitions is a saved.Local.
func (b *Inboxes) LocalDefinitions() (records []catalog.Record) {
	for _, l := range b.localInboxes() {
		records = append(records, l.definitionRecord())
	}
	return records
}

func (b *Inboxes) readLocalInboxes() error {
	if err := durable.MkdirAll(b.cfg.Dir); err != nil {
		return err
	}
	dirs, err := os.ReadDir(b.cfg.Dir)
	if err != nil {
		return fmt.Errorf("list the inboxes: %w", err)
	}

	for _, dir := range dirs {
		if dir.Name() == errorsDir {
			continue
		}
		if err := b.readLocal(dir.Name()); errors.Is(err, fs.ErrNotExist) {
			removeLeftovers(filepath.Join(b.cfg.Dir, dir.Name()))
		} else if err != nil {
			b.cfg.Logger.Error("an inbox cannot be read and is not watched", "inbox", dir.Name(), "error", err)
		}
	}
	return nil
}

// removeLeftovers finishes a deletion or migration that a crash has cut short. No erasure would find its records.
func removeLeftovers(dir string) {
	objects := filepath.Join(dir, objectsDir)
	names, _ := durable.Names(objects, recordSuffix)
	for _, name := range names {
		os.Remove(filepath.Join(objects, name+recordSuffix))
	}
	if os.Remove(objects) == nil {
		os.Remove(dir)
	}
}

func (b *Inboxes) readLocal(name string) error {
	_, text, err := durable.Read(filepath.Join(b.cfg.Dir, name, specFile), specKind)
	if err != nil {
		return err
	}
	var spec ownedSpec
	if err := json.Unmarshal(text, &spec); err != nil {
		return err
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	l, known := b.local[name]
	if !known {
		if l.progress, err = openFileProgress(filepath.Join(b.cfg.Dir, name, objectsDir), b.cfg.Logger); err != nil {
			return err
		}
	}

	// The file has neither ID nor version. A migration that starts again must find the same ID, and a conditional save
	// only needs a number that changes with the content.
	l.DefinitionRef = access.DefinitionRef{Kind: access.Inbox, ID: hashOf(b.cfg.Node + "/" + name), Name: name}
	l.Version = 1 + xxh3.Hash(text)%1e9
	l.Owner = saved.Owner{Name: spec.Owner.Name, UserID: spec.Owner.UserID}
	l.Body = body{Spec: spec.Spec, Credential: spec.Owner}
	l.state = state{Home: b.cfg.Node, Node: b.cfg.Node}
	b.local[name] = l
	b.localEdits++
	return nil
}

func (b *Inboxes) writeLocal(e *entry) error {
	spec := ownedSpec{Spec: e.Body.Spec}
	if e.Owner.UserID != "" {
		spec.Owner = e.runsAs()
	}

	dir := filepath.Join(b.cfg.Dir, e.Name)
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	err := durable.Write(filepath.Join(dir, specFile), specKind, specVersion, []byte(encode(spec)+"\n"))
	if err != nil {
		return err
	}
	return b.readLocal(e.Name)
}

// removeLocal deletes the files of an inbox whose poller has ended.
func (b *Inboxes) removeLocal(name string) error {
	// Remove the spec first: without it, the rest is ignored at startup.
	dir := filepath.Join(b.cfg.Dir, name)
	if err := os.Remove(filepath.Join(dir, specFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("delete the inbox: %w", err)
	}

	b.mu.Lock()
	delete(b.local, name)
	b.localEdits++
	b.mu.Unlock()
	return errors.Join(durable.SyncDir(dir), os.RemoveAll(dir))
}
