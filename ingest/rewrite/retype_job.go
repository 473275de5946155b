package rewrite

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// A retype goes in rounds, each of which rewrites what was loaded during the round before. Once a round is short, the
// next one asks the table's loads to delay their commits, so that it is the last.
const (
	maxRetypeRounds = 20
	shortRound      = 15 * time.Second
	maxLoadHold     = time.Minute
	holdInterval    = 20 * time.Millisecond

	// Above largeRetype deliveries, the new columns leave some IDs free for the columns that loads add meanwhile.
	largeRetype    = 1000
	spareColumnIDs = 256
)

// retypeWork is what the rounds of a retype have done, by delivery.
type retypeWork struct {
	examined  map[schema.ID]examination
	versions  map[schema.ID]*version
	recovered map[schema.ID]recovery
}

// CheckRetype refuses what can be refused without reading rows, and describes the job whose input is req.
func (rw *Rewriter) CheckRetype(ctx context.Context, req *RetypeRequest) (pieces.Spec, error) {
	op := retyping{Rewriter: rw, req: req, snap: rw.writer.Snapshot()}
	if err := op.prepare(ctx); err != nil {
		return pieces.Spec{}, err
	}
	req.TableID = op.table.ID
	return pieces.Spec{
		Kind: RetypeJob, Subject: map[string]string{"table": op.table.Name, "column": op.result.Column},
		Owner: permit.OwnerOf(ctx), Private: true,
		Key: fmt.Sprintf("retype %x", xxh3.Hash(fmt.Append(nil, op.table.ID, *req))),
	}, nil
}

func (rw *Rewriter) driveRetype(ctx context.Context, input json.RawMessage) (any, error) {
	var req RetypeRequest
	if err := json.Unmarshal(input, &req); err != nil {
		return nil, err
	}
	return rw.Retype(ctx, &req)
}

// retypeID returns the ID of the job's change, which is the same for every driver of the job.
func retypeID(ctx context.Context) schema.ID { return pieces.Of(ctx).DeriveID(catalog.RetypeKind) }

// retypedName returns the name under which the job saves the result of a round that has rewritten so many deliveries.
func retypedName(deliveries int64) string { return fmt.Sprint("result for ", deliveries) }

func (rw *Rewriter) retypeInRounds(ctx context.Context, req *RetypeRequest) (*Retyped, error) {
	work := &retypeWork{map[schema.ID]examination{}, map[schema.ID]*version{}, map[schema.ID]recovery{}}
	for round, started := 1, time.Now(); ; round++ {
		began := time.Now()
		snap := rw.writer.Snapshot()
		if c, done := snap.Change(retypeID(ctx)); done { // an earlier driver has committed it
			return pieces.Remember(ctx, retypedName(c.Deliveries), &Retyped{
				Change: c.ID, Table: req.Table, Column: req.Column, To: req.Type, Deliveries: int(c.Deliveries),
				Rows: c.Rows,
			}), nil
		}

		op := retyping{Rewriter: rw, req: req, snap: snap, started: started, retypeWork: work}
		err := op.run(ctx)
		if err == nil {
			return &op.result, nil
		}
		if !CanBePlannedAgain(err) || round == maxRetypeRounds {
			return nil, err
		}
		hold := time.Since(began) < shortRound || round >= maxRetypeRounds/4
		if err := pieces.Of(ctx).Claim(func(c *catalog.Claim) { c.HoldsLoads = hold }); err != nil {
			return nil, err
		}
	}
}

// claim tells the table's loads and its compaction of the retype.
func (op *retyping) claim(ctx context.Context) error {
	if op.req.Rehearse {
		return nil
	}
	job := pieces.Of(ctx)
	return cmp.Or(job.Claim(func(c *catalog.Claim) { c.Table = op.table.ID }), job.Save())
}

// AwaitRetype delays the commit of a load, for a limited time, while a retype of its table runs its last round.
func (rw *Rewriter) AwaitRetype(ctx context.Context, table uint32) {
	holds := func(c catalog.Claim) bool { return c.HoldsLoads && c.Table == table }
	for began := time.Now(); slices.ContainsFunc(rw.writer.Snapshot().Claims(), holds); {
		if time.Since(began) > maxLoadHold || !loop.Sleep(ctx, holdInterval) {
			return
		}
	}
}

// rewrite writes, seals and replicates the new version of every delivery that has none yet.
func (op *retyping) rewrite(ctx context.Context) (*catalog.ChangeSegments, error) {
	if len(op.live) > largeRetype {
		op.plan.FirstID = pieces.Remember(ctx, "first column", op.table.NextColumn+spareColumnIDs)
	}
	def, err := op.snap.Define(op.plan.Table(), op.table.Version)
	if err != nil {
		return nil, err
	}
	isOld := func(c schema.Column) bool { return op.table.ColumnByID(c.ID) >= 0 }
	outputs := fmt.Sprint(slices.DeleteFunc(slices.Clone(def.Columns), isOld))

	r := &op.result
	change := catalog.Change{
		ID: retypeID(ctx), Table: def.ID, Kind: catalog.RetypeKind, Rows: r.Rows,
		Statement: fmt.Sprintf("%s%s to %s", retypePrefix(r.Column), r.From, r.To),
		By:        source.Truncate(op.req.By, catalog.MaxReasonBytes),
	}
	note := receipt.Change{ID: change.ID, Kind: change.Kind}
	note.StatementNote = receipt.NewNote(change.Statement, change.By)

	var missing []*version
	for _, d := range op.live {
		e := op.examined[d.ID]
		task := e.task
		task.Table.Def = op.table
		task.Outputs = outputs
		task.Choice = e.Choice
		if v := op.versions[d.ID]; v == nil || v.edit.Retype.key() != task.key() {
			missing = append(missing, &version{
				of: d, basis: catalog.Basis{Patched: d.Patched}, edit: edit{Retype: &task},
				spec: versionSpec{Delivery: d.ID, Change: note, Forms: map[string]*infer.ColumnForm{r.Column: e.Form}},
			})
		}
	}
	if err := op.writeVersions(ctx, op.snap, def, missing); err != nil {
		return nil, err
	}
	if err := op.describeVersions(ctx, def, missing); err != nil {
		return nil, err
	}
	for _, v := range missing {
		op.versions[v.of.ID] = v
		delete(op.recovered, v.ID)
	}

	cmd := &catalog.ChangeSegments{Retype: def, Rows: catalog.ChangeRows{Change: change, Expect: op.table.Version}}
	for _, d := range op.live {
		op.versions[d.ID].addTo(cmd)
	}
	return cmd, nil
}
