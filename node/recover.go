package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
	"github.com/assaydb/assay/storage/plural"
)

// RecoverOptions configures the recovery of a surviving node after a permanent loss of quorum.
type RecoverOptions struct {
	Data   string
	Mirror string // "" uses the catalog's mirror; "none" skips the check
	DryRun bool   // report the outcome without changing anything
	GiveUp bool   // abandon changes that only the mirror has
	Logger *slog.Logger
}

// Recovered describes the recovered cluster's initial state and any missing data.
type Recovered struct {
	Node    string        `json:"node"`
	Index   uint64        `json:"catalog_index"`
	Newest  time.Time     `json:"newest_change"` // zero if unknown
	Lost    []string      `json:"lost_nodes"`
	Held    repair.Amount `json:"held"`
	Missing repair.Amount `json:"missing"`              // live segments not on this node's disk
	Mirror  string        `json:"mirror,omitempty"`     // "" for none
	Behind  uint64        `json:"behind_mirror"`        // catalog changes that only the mirror has
	Old     string        `json:"old_catalog"`          // directory the old catalog is moved to
	Resumed bool          `json:"resumed,omitempty"`    // this run finished an interrupted recovery
	Tables  []string      `json:"missing_in,omitempty"` // tables that lack segments

	Deliveries []loss.Delivery `json:"lost,omitempty"` // with files neither on this node nor in the mirror
}

// Recover turns a stopped node's catalog into a new single-member cluster. It fails while another old member is
// reachable: that member may be further ahead, and the catalog would fork.
func Recover(ctx context.Context, o RecoverOptions) (*Recovered, error) {
	if _, err := os.Stat(o.Data); err != nil {
		return nil, errs.New(errs.NotFound, "no-data-folder", "there is no data folder %s", o.Data)
	}

	lock, err := lockDataDir(filepath.Join(o.Data, lockFile))
	if err != nil {
		return nil, err
	}
	defer lock.Close()

	dir := filepath.Join(o.Data, raftDir)
	if done, err := consensus.FinishSupersede(dir); done || err != nil {
		return &Recovered{Resumed: true}, err
	}

	offline, err := consensus.ReadOffline(dir, o.Logger)
	if err != nil {
		return nil, err
	}

	r := &recovery{
		RecoverOptions: o,
		machine:        offline.Machine,
		out: Recovered{
			Node:   offline.Node,
			Newest: offline.Newest,
			Old:    dir + ".lost-" + time.Now().UTC().Format("20060102T150405Z"),
		},
	}
	r.out.Index = offline.Machine.Snapshot().Index()
	for _, step := range []func(context.Context) error{r.checkPeersDown, r.compareMirror, r.countSegments} {
		if err := step(ctx); err != nil {
			return &r.out, err
		}
	}

	if o.DryRun {
		return &r.out, nil
	}
	return &r.out, r.commit(dir, &restoration{Base: mirror.PositionOf(r.machine.Snapshot()), Seen: r.seen})
}

// recovery is one run of Recover.
type recovery struct {
	RecoverOptions
	machine *catalog.Machine
	objects object.Store // the mirror's, nil for none
	seen    mirror.Sighting
	out     Recovered
}

// checkPeersDown fails unless all other members are unreachable.
func (r *recovery) checkPeersDown(ctx context.Context) error {
	var rest []catalog.Member
	for _, m := range r.machine.Snapshot().Members() {
		if m.ID != r.out.Node {
			rest = append(rest, m)
			r.out.Lost = append(r.out.Lost, m.ID)
		}
	}

	if len(rest) == 0 {
		return errs.New(errs.Conflict, "nothing-lost",
			"node %s is the only member of its cluster, so no majority can be lost", r.out.Node).
			WithHint("start it: assay serve --data %s", r.Data)
	}

	up := reachableMembers(ctx, rest)
	if len(up) == 0 {
		return nil
	}

	return errs.New(errs.Conflict, "others-answer", "other members of the cluster still answer: %s",
		strings.Join(up, ", ")).
		WithHint("if enough of the others can be started, do that instead. If not, stop these, compare `assay raft " +
			"recover --dry-run` on each, recover the one with the highest catalog index, and have the others join it")
}

// countSegments counts the live segments present on and missing from this node.
func (r *recovery) countSegments(ctx context.Context) (err error) {
	store, err := storage.Open(storage.Config{Dir: r.Data, Logger: r.Logger})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close(ctx)) }()

	inventory, err := store.Inventory()
	if err != nil {
		return err
	}

	view := r.machine.Snapshot()
	for _, t := range view.Tables() {
		before := r.out.Missing.Files
		for s := range view.Segments(t.ID) {
			to := &r.out.Held
			if !inventory.Has(s.ID) {
				to = &r.out.Missing
			}
			to.Files++
			to.Bytes += s.Bytes
		}
		if r.out.Missing.Files > before {
			r.out.Tables = append(r.out.Tables, t.Name)
		}
	}
	return r.listLost(ctx, inventory)
}

// listLost lists the deliveries with files that only the lost nodes had.
func (r *recovery) listLost(ctx context.Context, local *storage.Inventory) (err error) {
	mirrored := func(loss.File) bool { return false }
	if r.objects != nil {
		if mirrored, err = mirror.Contents(ctx, r.objects, r.machine.Snapshot()); err != nil {
			return fmt.Errorf("list the mirror %s (--mirror none skips this): %w", r.out.Mirror, err)
		}
	}

	var lost []storage.Replica
	for f := range loss.Files(r.machine.Snapshot()) {
		if !local.Has(f.Key()) && !mirrored(f) {
			lost = append(lost, f.Replica)
		}
	}
	r.out.Deliveries = loss.Describe(r.machine.Snapshot(), lost)
	return nil
}

// compareMirror checks whether the mirror is ahead of this node, in which case a restore would lose less.
func (r *recovery) compareMirror(ctx context.Context) (err error) {
	_, known := r.machine.Snapshot().Identity()
	location := r.Mirror
	if location == "" {
		location = known
	}
	if location == "" || location == noMirror {
		return nil
	}

	r.out.Mirror = config.MaskURL(location)
	if strings.Contains(location, "***") {
		return errs.New(errs.Invalid, "mirror-unknown",
			"the catalog names the mirror %s without its credentials, and the mirror may be ahead of this node",
			location).
			WithHint("pass its full URL with --mirror, or skip the check: --mirror none")
	}
	if r.objects, err = object.OpenReadOnly(ctx, location, s3.Open); err == nil {
		var newest mirror.Position
		newest, err = mirror.Newest(ctx, r.objects)
		r.out.Behind = newest.Index - min(newest.Index, r.out.Index)
	}
	if err == nil {
		r.seen, err = mirror.Sight(ctx, r.objects)
	}

	switch {
	case err != nil:
		return fmt.Errorf("read the catalog index of the mirror %s (--mirror none skips this): %w", r.out.Mirror, err)
	case r.out.Behind > 0 && !r.GiveUp && !r.DryRun:
		return errs.New(errs.Conflict, "mirror-knows-more", "the mirror %s has %s that this node never received",
			r.out.Mirror, plural.Count(int(r.out.Behind), "catalog change")).
			WithHint("keep them with assay restore --from '%s' --data NEW-DIR; or abandon them: --give-up",
				r.out.Mirror)
	}
	return nil
}

// commit writes the new catalog. It runs last, so that an earlier failure leaves the old one intact.
func (r *recovery) commit(dir string, recovered *restoration) error {
	for _, m := range r.machine.Snapshot().Members() {
		if _, err := r.machine.Apply(catalog.Encode(&catalog.RemoveMember{ID: m.ID})); err != nil {
			return fmt.Errorf("forget the old cluster's member %s: %w", m.ID, err)
		}
	}

	if err := recovered.write(r.Data); err != nil {
		return err
	}

	// The peer addresses and the mirror marker describe the old cluster.
	for _, name := range []string{gossipFile, completeFile} {
		if err := os.Remove(filepath.Join(r.Data, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("forget the old cluster: %w", err)
		}
	}
	return consensus.Supersede(dir, r.out.Old, r.machine)
}
