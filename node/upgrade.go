package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/loop"
)

// A node reads the data of every release, but serves only at catalog.MinLevel or above. Its first start on a catalog
// therefore waits for the other members, and runs the migrations. Later starts need no quorum.

// catalogCopyDir holds the catalog as it was before its level was raised.
const catalogCopyDir = "raft.before-upgrade"

// migration must change nothing if it has run before, and go on from wherever a crash has left it. Every node runs it.
type migration struct {
	name string // also of the failpoint behind it
	run  func(context.Context) error
}

// migrations lists the steps from any earlier release in their order. A release that raises catalog.MinLevel adds its
// own at the end.
func (n *Node) migrations() []migration {
	store := access.NewStore(n.catalog) // the audit log catches up on the rules when it opens
	inboxes := inbox.Settings{Node: n.settings.NodeID, Dir: n.path(inboxDir), Access: store, Logger: n.log}
	return []migration{
		{"backup", n.backUpOldLevel},
		{"level", func(ctx context.Context) error { return n.catalog.RaiseLevel(ctx, catalog.MinLevel) }},
		{"embargoes", func(ctx context.Context) error { return settings.MigrateEmbargoes(ctx, n.catalog) }},
		{"traits", func(ctx context.Context) error { return tables.MigrateTraits(ctx, n.catalog) }},
		{"studies", study.Studies{Access: store}.Reconcile},
		{"rights", func(ctx context.Context) error { return protection.Upgrade(ctx, store) }},
		{"inboxes", func(ctx context.Context) error { return inbox.Migrate(ctx, inboxes) }},
	}
}

// migratedPath names the file that says that the migrations have run. It lies beside the catalog's log, so that a
// restored or rebuilt catalog lacks it.
func (n *Node) migratedPath() string {
	return filepath.Join(n.path(raftDir), fmt.Sprint("MIGRATED-", catalog.MinLevel))
}

func (n *Node) isMigrated() bool {
	_, err := os.Stat(n.migratedPath())
	return err == nil
}

// migrate runs the migrations unless it has done so before, and then lets the mirror publish tables.
func (n *Node) migrate(ctx context.Context) error {
	if !n.isMigrated() {
		if err := n.runMigrations(access.WithPrincipal(ctx, access.Unrestricted("upgrade"))); err != nil {
			return err
		}
	}
	close(n.migrated)
	return nil
}

func (n *Node) runMigrations(ctx context.Context) error {
	complete := true
	for _, m := range n.migrations() {
		err := n.retry(ctx, "the migration of "+m.name, func(ctx context.Context) error {
			return catalog.RetryOnConflict(func() error { return cmp.Or(n.catalog.Barrier(ctx), m.run(ctx)) })
		})
		if errs.Is(err, errs.Corrupt) { // only a node that serves lets somebody mend it
			n.log.Error("a migration has met a damaged record, and is repeated at the next start",
				"migration", m.name, "error", err)
			complete = false
		} else if err != nil {
			return fmt.Errorf("migrate the %s: %w", m.name, err)
		}
		failpoint.Hit("upgrade/" + m.name)
	}

	if complete {
		if err := writeFileAtomic(n.migratedPath(), ""); err != nil { // a node with a full disk must still start
			n.log.Warn("the migrations are repeated at the next start", "error", err)
		}
	}
	return nil
}

// backUpOldLevel leaves a way back to the earlier release. Without a mirror that takes it, the copy of the catalog is
// that way.
func (n *Node) backUpOldLevel(ctx context.Context) error {
	level := n.catalog.Snapshot().Level()
	if level.Covers(catalog.MinLevel) {
		return nil
	}

	var name string
	err := errors.New("there is no mirror that answers")
	if n.mirror != nil && n.mirror.answers {
		name, err = n.backups.CreateScheduled(ctx)
	}
	if err != nil {
		n.log.Warn("raising the format level without a backup", "from", int(level), "error", err,
			"copy", n.path(catalogCopyDir))
		return ctx.Err()
	}
	n.log.Warn("raising the format level", "from", int(level), "backup", name, "copy", n.path(catalogCopyDir))
	return nil
}

// awaitMembers returns once the catalog is up to date, and is at catalog.MinLevel or can be raised to it. It writes
// nothing but the removal of a lost node.
func (n *Node) awaitMembers(ctx context.Context) error {
	return n.retry(ctx, "the other nodes", func(ctx context.Context) error {
		ready, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		if err := n.catalog.Ready(ready); err != nil {
			if n.peers != nil && n.peers.detectRemoval(ctx) {
				return n.peers.checkRemoved()
			}
			return cmp.Or(n.peers.refuseOldPeers(ctx), err)
		}
		if err := n.setFirstLevel(ctx); err != nil {
			return fmt.Errorf("set the format level: %w", err)
		}

		check := n.catalog.SurveyLevel(ctx, catalog.MinLevel)
		if len(check.Older) > 0 {
			return errOldMember(check.Older[0])
		}
		for _, id := range check.Silent {
			if !slices.Contains(n.settings.RemoveLostNodes, id) {
				return errs.New(errs.Unavailable, errcode.UpgradeWaiting,
					"the data is being upgraded, which needs every node, and node %s is unreachable", id).
					WithHint("start it with this version; if it is lost, restart one node with "+
						"--remove-lost-nodes %s", id)
			}
			if err := n.removeLostNode(ctx, id); err != nil {
				return err
			}
		}
		return nil
	})
}

func (n *Node) removeLostNode(ctx context.Context, id string) error {
	if err := n.catalog.Remove(ctx, id, true); err != nil {
		return fmt.Errorf("remove node %s from Raft: %w", id, err)
	}
	if _, err := n.catalog.Propose(ctx, &catalog.RemoveMember{ID: id}); err != nil && !errs.Is(err, errs.NotFound) {
		return fmt.Errorf("remove node %s from the catalog: %w", id, err)
	}
	n.log.Warn("removed a lost node, so that the upgrade can go on", "node", id)
	return nil
}

// expireCatalogCopy removes the copy when a scheduled backup of its age would go. An erasure ends it at once, since the
// copy would not know of it.
func (n *Node) expireCatalogCopy(ctx context.Context) {
	info, err := os.Stat(n.path(catalogCopyDir))
	lifetime := float64(max(n.settings.BackupKeep, 1)) * n.settings.BackupEvery.Hours() // a Duration may overflow
	for ; err == nil && ctx.Err() == nil; loop.Sleep(ctx, time.Second) {
		snap := n.catalog.Snapshot()
		latest, _ := erasure.Jobs(snap, max(erasure.Requested(snap)-1, 0))
		isErased := len(latest) > 0 && latest[0].RequestedAt.After(info.ModTime())
		if !isErased && n.clock.Now().Sub(info.ModTime()).Hours() < lifetime {
			continue
		}
		if err := os.RemoveAll(n.path(catalogCopyDir)); err != nil {
			n.log.Warn("could not remove the copy of the catalog from before the upgrade", "error", err)
		}
		return
	}
}
