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
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

// RecoverOptions name a node that is left of a cluster whose majority is lost for good.
type RecoverOptions struct {
	Data   string
	Mirror string // "" for the one that the catalog names, "none" to look at none
	Look   bool   // say what would happen, and do nothing
	GiveUp bool   // also what the mirror knows and this node does not
	Logger *slog.Logger
}

// Recovered says what a new cluster begins with, and what it lacks.
type Recovered struct {
	Node    string        `json:"node"`
	Index   uint64        `json:"catalog_index"`
	Newest  time.Time     `json:"newest_change"` // zero: not known any more
	Lost    []string      `json:"lost_nodes"`
	Held    repair.Amount `json:"held"`
	Missing repair.Amount `json:"missing"`              // segments in force that are not on this node's disk
	Mirror  string        `json:"mirror,omitempty"`     // "" for none
	Behind  uint64        `json:"behind_mirror"`        // catalog changes that only the mirror knows
	Old     string        `json:"old_catalog"`          // the folder that has the old one, or would
	Resumed bool          `json:"resumed,omitempty"`    // an earlier recovery was interrupted and is complete now
	Tables  []string      `json:"missing_in,omitempty"` // tables that lack segments
}

// Recover makes what a stopped node knows of the catalog the beginning of a new cluster, of which it is the only member. It refuses while another
// member of the old one answers: that one may know more, and two clusters would go on from one catalog.
func Recover(ctx context.Context, o RecoverOptions) (*Recovered, error) {
	if _, err := os.Stat(o.Data); err != nil {
		return nil, errs.New(errs.NotFound, "no-data-folder", "there is no data folder %s", o.Data)
	}
	lock, err := lockFolder(filepath.Join(o.Data, lockFile))
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	dir := filepath.Join(o.Data, raftDir)
	if done, err := consensus.FinishSupersede(dir); done || err != nil {
		return &Recovered{Resumed: true}, err
	}
	still, err := consensus.ReadOffline(dir, o.Logger)
	if err != nil {
		return nil, err
	}
	r := &recovery{RecoverOptions: o, machine: still.Machine, out: Recovered{Node: still.Node, Newest: still.Newest, Old: dir + ".lost-" + time.Now().UTC().Format("20060102T150405Z")}}
	r.out.Index = still.Machine.Snapshot().Index()
	for _, step := range []func(context.Context) error{r.others, r.segments, r.compareMirror} {
		if err := step(ctx); err != nil {
			return &r.out, err
		}
	}
	if o.Look {
		return &r.out, nil
	}
	return &r.out, r.begin(ctx, dir)
}

// recovery is one run of Recover.
type recovery struct {
	RecoverOptions
	machine *catalog.Machine
	objects object.Store // the mirror's, nil for none
	out     Recovered
}

// others makes sure that the other members are gone.
func (r *recovery) others(ctx context.Context) error {
	var rest []catalog.Member
	for _, m := range r.machine.Snapshot().Members() {
		if m.ID != r.out.Node {
			rest = append(rest, m)
			r.out.Lost = append(r.out.Lost, m.ID)
		}
	}
	if len(rest) == 0 {
		return errs.New(errs.Conflict, "nothing-lost", "node %s is the only member of its cluster, so no majority can be lost", r.out.Node).WithHint("start it: assay serve --data %s", r.Data)
	}
	up := answering(ctx, rest)
	if len(up) == 0 {
		return nil
	}
	return errs.New(errs.Conflict, "others-answer", "other members of the cluster still answer: %s", strings.Join(up, ", ")).
		WithHint("if enough of the others can be started, do that instead. If not, stop these, compare `assay raft recover --dry-run` on each, recover the one with the highest catalog index, and have the others join it")
}

// segments counts what is here of that which is in force.
func (r *recovery) segments(ctx context.Context) (err error) {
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
	return nil
}

// compareMirror looks whether the mirror knows more than this node: then a restore loses less.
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
		return errs.New(errs.Invalid, "mirror-unknown", "the catalog names the mirror %s without its credentials, and the mirror may know more than this node", location).
			WithHint("give its whole address with --mirror, or go on without looking: --mirror none")
	}
	if r.objects, err = object.Open(ctx, location); err == nil {
		var newest uint64
		newest, err = mirror.Newest(ctx, r.objects)
		r.out.Behind = newest - min(newest, r.out.Index)
	}
	switch {
	case err != nil:
		return fmt.Errorf("look how much the mirror %s knows (--mirror none goes on without): %w", r.out.Mirror, err)
	case r.out.Behind > 0 && !r.GiveUp && !r.Look:
		return errs.New(errs.Conflict, "mirror-knows-more", "the mirror %s knows %d changes of the catalog that this node never got", r.out.Mirror, r.out.Behind).
			WithHint("lose nothing of them with assay restore --from '%s' --data NEW-FOLDER; or go on without them: --give-up", r.out.Mirror)
	}
	return nil
}

// begin writes the new catalog. It comes last, and a failure before leaves the old one.
func (r *recovery) begin(ctx context.Context, dir string) error {
	for _, m := range r.machine.Snapshot().Members() {
		if _, err := r.machine.Apply(catalog.Encode(&catalog.RemoveMember{ID: m.ID})); err != nil {
			return fmt.Errorf("forget the old cluster's member %s: %w", m.ID, err)
		}
	}
	if r.objects != nil && r.out.Behind > 0 {
		if err := mirror.GiveUp(ctx, r.objects, r.out.Index); err != nil {
			return fmt.Errorf("set aside what the mirror knows and this node does not: %w", err)
		}
	}
	// Notes of the old cluster: where its nodes were, and that the mirror was complete.
	for _, name := range []string{gossipFile, completeFile} {
		if err := os.Remove(filepath.Join(r.Data, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("forget the old cluster: %w", err)
		}
	}
	return consensus.Supersede(dir, r.out.Old, r.machine)
}
