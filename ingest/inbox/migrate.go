package inbox

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// migrate moves this node's inboxes into the catalog, if the format level allows it. The caller holds b.changing.
func (b *Inboxes) migrate(ctx context.Context) error {
	if !b.InCatalog() {
		return nil
	}
	for _, l := range b.localInboxes() {
		if p, err := b.find(l.Name); err == nil {
			p.end()
		}
		if err := b.retry(ctx, func() error { return b.copyToCatalog(ctx, l) }); err != nil {
			return fmt.Errorf("move inbox %s into the catalog: %w", l.Name, err)
		}
		if err := b.removeLocal(l.Name); err != nil {
			return err
		}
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
	if err := b.progressInCatalog(e).save(ctx, l.progress.all()...); err != nil {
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
