package rewrite

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// version is the next version of a delivery, while the node that drives the job collects its files.
type version struct {
	of    *catalog.Delivery
	spec  versionSpec
	basis catalog.Basis // the segments of the original that it replaces

	edit  edit
	query *pieces.Query // fills edit.Rows for each piece

	write.Output
}

func (v *version) addTo(cmd *catalog.ChangeSegments) {
	v.AddVersionTo(cmd, v.of.ID, v.basis, v.spec.Change.Gone)
}

// versionSpec tells the node that runs a piece what the version is for.
type versionSpec struct {
	Delivery schema.ID                    `json:"delivery"` // the original
	Change   receipt.Change               `json:"change"`
	Forms    map[string]*infer.ColumnForm `json:"forms,omitempty"`   // of the columns that were read again
	Screens  bool                         `json:"screens,omitempty"` // a row may get the identifier of an erased person
	Cold     bool                         `json:"cold,omitempty"`
}

// files describes the files of the version with the given ID to the writer.
func (s *versionSpec) files(t *schema.Table, original *catalog.Delivery, id schema.ID) write.Spec {
	spec := write.Spec{
		Table: t, ID: id, Source: original.Source, Period: original.Period,
		Cold: s.Cold, Final: catalog.Change{Kind: s.Change.Kind}.IsFinal(),
	}
	if !s.Screens {
		spec.Intake = write.Unscreened(t)
	}
	return spec
}

// maxListedRows is the most rows of replaced segments for which a statement lists the changed ones; see write.Changed.
// The node that drives keeps the lists, at up to a bit for each row.
const maxListedRows = 256 << 20

// minCutBytes is the size below which the rows that a version replaces stay together.
const minCutBytes = 256 << 10

// writeVersions writes, seals and replicates the rows of versions, on the nodes that hold the segments which they
// replace. describeVersions completes them.
func (rw *Rewriter) writeVersions(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, versions []*version,
) error {
	replaced := make([][]schema.Segment, len(versions))
	var total, rows int64
	for i, v := range versions {
		v.ID = pieces.Of(ctx).DeriveID(v.of.ID.String())
		if v.query != nil || v.edit.Rows.open != nil || v.edit.Retype != nil { // otherwise no row is left
			replaced[i], _ = v.basis.Split(snap.RowsOf(v.of.ID))
		}
		for _, s := range replaced[i] {
			total += s.Bytes
			rows += s.Rows
		}
	}

	size := rw.cfg.Pieces.SizeFor(ctx, "rewrites", total)
	var all []pieces.Piece[versionTask]
	var owners []*version // of each piece
	for i, v := range versions {
		v.edit.Lists = t.HasKey() && rows <= maxListedRows
		for _, p := range rw.cutVersion(snap, t, v, replaced[i], size) {
			if v.edit.Rows.open == nil {
				all = append(all, p)
				owners = append(owners, v)
				continue
			}
			out, err := rw.versionPiece(ctx, p.Input) // only this node can open the rows
			if err != nil {
				return fmt.Errorf("rewrite delivery %s: %w", v.of.ID, err)
			}
			v.Add(out)
		}
	}

	results := make([]write.Output, len(all))
	err := rw.steps.version.Each(ctx, "rewriting", all, func(i int, out write.Output, err error) error {
		results[i] = out
		if owners[i].query != nil {
			owners[i].query.Account(out.Reading)
		}
		return err
	})
	if err != nil {
		return err
	}
	for i, out := range results {
		owners[i].Add(out)
	}
	return nil
}

// cutVersion divides the patching of a version's replaced segments into pieces of about size bytes.
func (rw *Rewriter) cutVersion(
	snap *catalog.Snapshot, t *schema.Table, v *version, replaced []schema.Segment, size int64,
) (all []pieces.Piece[versionTask]) {
	batches := rw.cfg.Pieces.Cut(snap, replaced, size)
	if bytes := pieces.BytesOf(replaced); len(batches) > 1 && (v.edit.Rows.open != nil || bytes < minCutBytes) {
		batches = []pieces.Batch{{Segments: replaced, Bytes: bytes, Near: batches[0].Near}}
	}

	for _, b := range byShelf(batches) {
		task := versionTask{
			Table: catalog.TableText{Def: t}, Into: v.ID, Version: v.spec, Segments: b.Segments, Edit: v.edit,
			Erased: v.of.Patched,
		}
		task.Version.Cold = rw.writer.StaysCold(snap, b.Segments...)
		if v.spec.Screens {
			task.Erased = max(task.Erased, snap.Records(catalog.ErasedKind).Version())
		}

		p := pieces.Piece[versionTask]{Input: task, Bytes: b.Bytes, Near: b.Near}
		if v.query != nil {
			p.Prepare = func(task *versionTask) (err error) {
				task.Edit.Rows.Plan, err = v.query.Plan(pieces.Selection{Delivery: v.of.ID, Segments: b.IDs()})
				return err
			}
		} else if v.edit.Retype != nil {
			p.Key = fmt.Sprint(v.edit.Retype.key(), b.IDs())
		}
		all = append(all, p)
	}
	return all
}

// byShelf divides batches so that each has the rows of one shelf.
func byShelf(batches []pieces.Batch) (all []pieces.Batch) {
	for _, b := range batches {
		var shelves [schema.NumShelves][]schema.Segment
		for _, s := range b.Segments {
			shelves[s.Shelf()] = append(shelves[s.Shelf()], s)
		}
		for _, segments := range shelves {
			if len(segments) > 0 {
				all = append(all, pieces.Batch{Segments: segments, Bytes: pieces.BytesOf(segments), Near: b.Near})
			}
		}
	}
	return all
}

// Hours of rewriting should not be lost to an election, so a commit that finds no leader is repeated for a while.
const (
	leaderTimeout  = 10 * time.Second
	leaderInterval = time.Second
)

// commitVersions commits the versions of a statement or a retype.
func (rw *Rewriter) commitVersions(
	ctx context.Context, tx *txn.Tx, cmd *catalog.ChangeSegments, t *schema.Table, started time.Time,
) (*catalog.Change, error) {
	change := txn.Change{Command: cmd, Rows: &cmd.Rows, Table: t.Name, Started: started}

	for deadline := time.Now().Add(leaderTimeout); ; {
		c, err := tx.CommitChange(ctx, change)
		if !errcode.Is(err, errcode.NoLeader) {
			return c, err
		}
		if time.Now().After(deadline) || !loop.Sleep(ctx, leaderInterval) {
			return nil, err
		}
	}
}
