package inbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/failpoint"
)

// Below format level 4 an inbox was a directory on one node, with these entries.
const (
	specFile   = "spec.inbox"
	specKind   = "inbox"
	objectsDir = "objects"
)

// localInbox is such a directory.
type localInbox struct {
	entry
	objects []Object
}

// Migrate moves a node's own inboxes into the catalog. It must precede OpenInboxes, and can be repeated.
func Migrate(ctx context.Context, cfg Settings) error {
	dirs, err := os.ReadDir(cfg.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("list the inboxes: %w", err)
	}

	b := &Inboxes{cfg: cfg}
	for _, d := range dirs {
		if d.Name() == errorsDir {
			continue
		}
		dir := filepath.Join(cfg.Dir, d.Name())
		switch l, err := b.readLocal(dir); {
		case errors.Is(err, fs.ErrNotExist): // a crash has cut its removal short
		case err != nil:
			cfg.Logger.Error("an inbox cannot be read and is not watched", "inbox", d.Name(), "error", err)
			continue
		default:
			if err := b.retry(ctx, func() error { return b.copyToCatalog(ctx, l) }); err != nil {
				return fmt.Errorf("move inbox %s into the catalog: %w", l.Name, err)
			}
		}
		failpoint.Hit("upgrade/inbox-copied")
		if err := removeLocal(dir); err != nil {
			return fmt.Errorf("remove the files of inbox %s: %w", d.Name(), err)
		}
	}
	return nil
}

func (b *Inboxes) readLocal(dir string) (l localInbox, _ error) {
	_, text, err := durable.Read(filepath.Join(dir, specFile), specKind)
	if err != nil {
		return l, err
	}
	var spec struct {
		Spec
		Owner permit.Owner `json:"owner"` // zero unless it is a user
	}
	if err := json.Unmarshal(text, &spec); err != nil {
		return l, err
	}

	// The file has no ID, and a migration that starts again must find the same one.
	name := filepath.Base(dir)
	l.DefinitionRef = access.DefinitionRef{Kind: access.Inbox, ID: hashOf(b.cfg.Node + "/" + name), Name: name}
	l.Owner = saved.Owner{Name: spec.Owner.Name, UserID: spec.Owner.UserID}
	l.Body = body{Spec: spec.Spec, Credential: spec.Owner}
	l.state = state{Home: b.cfg.Node, Node: b.cfg.Node}
	l.objects, err = readObjects(filepath.Join(dir, objectsDir), b.cfg.Logger)
	return l, err
}

// removeLocal deletes only what an inbox has written, since its directory may be somebody's own. The spec goes first:
// without it, the rest counts for nothing.
func removeLocal(dir string) error {
	if err := os.Remove(filepath.Join(dir, specFile)); err == nil {
		return errors.Join(durable.SyncDir(dir), os.RemoveAll(dir))
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	objects := filepath.Join(dir, objectsDir)
	names, _ := durable.Names(objects, recordSuffix)
	for _, name := range names {
		os.Remove(filepath.Join(objects, name+recordSuffix))
	}
	if os.Remove(objects) == nil {
		os.Remove(dir)
	}
	return nil
}

// copyToCatalog goes on from wherever a crash has left it. The progress may not fit one command, so the inbox is marked
// as migrating, and loads nothing, until all of it has arrived.
func (b *Inboxes) copyToCatalog(ctx context.Context, l localInbox) error {
	if _, begun := b.snapshot().Records(catalog.InboxStateKind).Get(l.ID); !begun {
		e := l.entry
		e.Name = b.freeName(l.Name)
		e.Version = 1
		e.CreatedAt = time.Now().UTC().Truncate(time.Millisecond)
		e.UpdatedAt = e.CreatedAt
		e.state.Migrating, e.state.Migrated = true, true
		if err := b.cfg.Access.Write(ctx, e.ifUnchanged(e.definitionRecord(), e.stateRecord())); err != nil {
			return err
		}
		if e.Name != l.Name {
			b.cfg.Logger.Warn("an inbox is renamed, because another node had one of its name", "inbox", l.Name,
				"new_name", e.Name)
		}
	}

	all := entriesIn(b.snapshot())
	i := slices.IndexFunc(all, func(e entry) bool { return e.ID == l.ID })
	if i < 0 || !all[i].state.Migrating { // deleted since, or complete
		return nil
	}

	e := all[i]
	failpoint.Hit("upgrade/inbox-begun")
	if err := b.progressOf(e).save(ctx, l.objects...); err != nil {
		return err
	}
	e.state.Migrating = false
	return b.cfg.Access.Write(ctx, e.ifUnchanged(e.stateRecord()))
}

// freeName returns name, or else the first of name-2, name-3 and so on that no inbox has.
func (b *Inboxes) freeName(name string) string {
	records, free := b.snapshot().Records(definitionKind), name
	for i := 2; ; i++ {
		if _, taken := records.Get(free); !taken {
			return free
		}
		free = fmt.Sprintf("%.58s-%d", name, i)
	}
}
