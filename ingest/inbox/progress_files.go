package inbox

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
)

const (
	recordKind    = "inbox-object"
	recordVersion = 1
	recordSuffix  = ".object"
)

// fileProgress is a directory with a file for each object.
type fileProgress struct {
	dir     string
	damaged map[string]bool // the names of the records that could not be read at the start

	mu      sync.Mutex
	objects map[string]Object
}

func openFileProgress(dir string, log *slog.Logger) (*fileProgress, error) {
	if err := durable.MkdirAll(dir); err != nil {
		return nil, err
	}
	names, err := durable.Names(dir, recordSuffix)
	if err != nil {
		return nil, err
	}

	p := &fileProgress{dir: dir, damaged: map[string]bool{}, objects: map[string]Object{}}
	for _, name := range names {
		o, err := readObject(filepath.Join(dir, name+recordSuffix))
		if err != nil {
			p.damaged[name] = true
			log.Warn("a record of an inbox cannot be read", "record", name, "error", err)
			continue
		}
		p.objects[o.Key] = o
	}
	return p, nil
}

func (p *fileProgress) get(key string) (Object, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	o, ok := p.objects[key]
	if !ok && p.damaged[hashOf(key)] {
		o.damage = errs.New(errs.Corrupt, "bad-record", "the inbox's record of this file cannot be read")
	}
	return o, ok
}

func (p *fileProgress) all() []Object {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Values(p.objects))
}

func (p *fileProgress) save(_ context.Context, objects ...Object) error {
	for _, o := range objects {
		if err := writeObject(p.dir, o); err != nil {
			return err
		}
		p.mu.Lock()
		p.objects[o.Key] = o
		p.mu.Unlock()
	}
	return nil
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
