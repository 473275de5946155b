package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// maxCompactInputs limits the deliveries and compactions that one Compact replaces.
const maxCompactInputs = 100_000

func (c *Compact) apply(s *state) (Result, error) {
	op := compactOp{state: s, cmd: c, rows: map[schema.ID]int64{}}
	if err := op.check(); err != nil {
		return Result{}, err
	}
	if err := op.readInputs(); err != nil {
		return Result{}, err
	}
	if err := op.checkOutputs(); err != nil && op.patched { // an erasure came between
		return Result{}, op.errStale(c.Inputs[0])
	} else if err != nil {
		return Result{}, err
	}
	return op.commit(), nil
}

// compactOp is the working state of one Compact.
type compactOp struct {
	state           *state
	cmd             *Compact
	def             *schema.Table
	partition       string
	partitionNumber uint32
	inputs          []entryKey
	rows            map[schema.ID]int64 // per delivery: input rows not yet found in the outputs
	versions        versionSets
	patched         bool // segments of an input were replaced at some time
}

func (op *compactOp) check() error {
	t, ok := op.state.tables.byID(op.cmd.Table, op.state.index)
	if !ok || !t.live(op.state.index) {
		return errs.New(errs.NotFound, "unknown-table", "table %d, which was compacted, does not exist or was dropped",
			op.cmd.Table)
	}

	op.def = t.def
	if err := op.def.CheckNotAttached("they are not compacted"); err != nil {
		return err
	}
	if op.cmd.ID.IsZero() || op.cmd.StartedAt == 0 || len(op.cmd.Inputs) == 0 || len(op.cmd.Inputs) > maxCompactInputs {
		return errs.New(errs.Invalid, "bad-compaction",
			"a compaction needs an ID, a start time, and 1 to %d inputs; it has %d",
			maxCompactInputs, len(op.cmd.Inputs))
	}
	if _, taken := btree.Get(&op.state.ids, idKey(op.cmd.ID)); taken {
		return errs.New(errs.Conflict, "compaction-exists", "compaction or delivery %s already exists", op.cmd.ID)
	}

	if op.cmd.StartedAt < op.state.lastCommit-orphanAge {
		return errs.New(errs.Conflict, errcode.StaleLoad, "the compaction began at %s, more than 24 hours before the "+
			"newest commit (%s): its files may have been removed as orphans",
			formatMicros(op.cmd.StartedAt), formatMicros(op.state.lastCommit))
	}

	op.partition = packed.PartitionKey(op.cmd.Partition)
	p, ok := btree.Get(&op.state.partitions, partitionKey{op.cmd.Table, op.partition})
	if !ok {
		return op.errStale(op.cmd.Inputs[0])
	}
	op.partitionNumber = p.number
	return nil
}

func (op *compactOp) errStale(input schema.ID) error {
	return errs.New(errs.Conflict, "compaction-stale", "the segments of %s in this partition are no longer live",
		input).
		WithHint("plan the compaction again")
}

// readInputs resolves the input groups and counts each delivery's rows in them.
func (op *compactOp) readInputs() error {
	seen := map[entryKey]bool{}
	for _, id := range op.cmd.Inputs {
		k, ok := btree.Get(&op.state.ids, idKey(id))
		if !ok || k.table != op.cmd.Table || seen[k] {
			return op.errStale(id)
		}

		seen[k] = true
		e, d := op.state.mustGet(k)
		op.patched = op.patched || d.Patched != 0 || d.Lends
		offset, present := btree.Get(&op.state.groups, groupKey{op.partitionNumber, k.seq})
		_, compacted := btree.Get(&op.state.compacted, groupKey{op.partitionNumber, k.seq})
		if !present || compacted || e.removed != 0 && !e.lendsGroup(offset) {
			return op.errStale(id)
		}

		op.state.eachVersionSet(k, op.partitionNumber, func(set []schema.ID, rows int64) {
			op.versions.add(set)
			op.rows[set[0]] += rows
		})
		if len(op.versions.entangled) > 0 {
			return op.errStale(id)
		}
		op.inputs = append(op.inputs, k)
	}
	return nil
}

// checkOutputs verifies that the outputs contain every input row. Only a purged delivery may be left out, and then
// entirely.
func (op *compactOp) checkOutputs() error {
	for i := range op.cmd.Segments {
		if err := op.checkOutput(&op.cmd.Segments[i]); err != nil {
			return err
		}
	}

	for id, left := range op.rows {
		if left == 0 {
			continue
		}
		if k, ok := btree.Get(&op.state.ids, idKey(id)); ok && left > 0 {
			if e, _ := btree.Get(&op.state.entries, k); e.purged && !op.inOutputs(id) {
				continue
			}
		}
		return errs.New(errs.Invalid, "rows-not-conserved", "compaction %s is missing %s of delivery %s",
			op.cmd.ID, plural.Count(left, "row"), id)
	}
	return nil
}

func (op *compactOp) checkOutput(seg *schema.Segment) error {
	left := seg.Rows
	for _, p := range seg.Parts {
		if set := op.versions.of[p.Delivery]; set != nil {
			p.Delivery = set[0]
		}
		if _, known := op.rows[p.Delivery]; !known || p.Rows <= 0 {
			return errs.New(errs.Invalid, "rows-not-conserved",
				"segment %s has %s of delivery %s, which is not among the inputs",
				seg.ID, plural.Count(p.Rows, "row"), p.Delivery)
		}
		op.rows[p.Delivery] -= p.Rows
		left -= p.Rows
	}

	partsMatch := len(seg.Parts) > 0 && left == 0
	if seg.ID.IsZero() || seg.Bytes < 0 || !partsMatch || packed.PartitionKey(seg.Partition) != op.partition {
		return errs.New(errs.Invalid, "bad-segment",
			"segment %s of compaction %s: invalid ID, row count, parts or partition", seg.ID, op.cmd.ID)
	}
	return nil
}

func (op *compactOp) inOutputs(id schema.ID) bool {
	for i := range op.cmd.Segments {
		for _, p := range op.cmd.Segments[i].Parts {
			if p.Delivery == id {
				return true
			}
		}
	}
	return false
}

// commit replaces the inputs with the outputs. The compaction's key goes into the purge queue, where it stands for its
// inputs.
func (op *compactOp) commit() Result {
	at := op.state.advance(op.cmd.At)
	k := entryKey{op.cmd.Table, op.state.nextSeq}
	op.state.nextSeq++
	for _, in := range op.inputs {
		op.state.recount(op.state.withBorrowers(in), func() {
			op.state.markCompacted(groupKey{op.partitionNumber, in.seq}, in, op.state.index, false)
		})
	}

	d := Delivery{
		ID:          op.cmd.ID,
		Table:       op.cmd.Table,
		Compaction:  true,
		ColumnBytes: op.cmd.ColumnBytes,
		Files:       op.cmd.Files,
		Replaced:    op.cmd.Inputs,
		LoadedAt:    op.cmd.At,
		Segments:    int32(len(op.cmd.Segments)),
	}
	for i := range op.cmd.Segments {
		d.Rows += op.cmd.Segments[i].Rows
		d.Bytes += op.cmd.Segments[i].Bytes
	}

	d.Accepted, d.RecordsIn = d.Rows, d.Rows
	blob, positions := packEntry(&d, op.trimmedOutputs(), op.state.options.intern(d.Options))
	e := entry{blob: blob, added: op.state.index, compaction: true}
	btree.Set(&op.state.entries, k, e)
	op.state.indexEntry(k, &e, &d)
	for _, g := range positions {
		btree.Set(&op.state.groups, groupKey{op.partitionNumber, k.seq}, g.Offset)
	}

	op.state.touchPartition(op.cmd.Table, op.partition)
	btree.Set(&op.state.purgeQueue, purgeKey{op.state.index, k}, at)
	op.state.updateTotals(k, &e, &d, 1)
	out := d
	out.Added = op.state.index
	return Result{Delivery: &out, Table: op.def}
}

// trimmedOutputs returns the outputs as the catalog stores them. Each part's source and period come from the catalog,
// not from the command.
func (op *compactOp) trimmedOutputs() []schema.Segment {
	trimmed := make([]schema.Segment, len(op.cmd.Segments))
	for i, seg := range op.cmd.Segments {
		seg.Bounds = packed.PruningBounds(op.def, seg.Bounds)
		parts := make([]schema.Part, 0, len(seg.Parts))
		for _, p := range seg.Parts {
			part := schema.Part{Delivery: p.Delivery, Rows: p.Rows}
			if _, _, d, ok := op.state.find(p.Delivery); ok {
				part.Source, part.Period = d.Source, d.Period
			}
			parts = append(parts, part)
			for _, version := range op.versions.of[p.Delivery] {
				if version != p.Delivery {
					parts = append(parts, aliasOf(version))
				}
			}
		}
		seg.Parts = parts
		trimmed[i] = seg
	}
	return trimmed
}

// markCompacted records that a compaction replaced group g at the given index. counted says whether the entry is
// included in the table's totals.
func (s *state) markCompacted(g groupKey, k entryKey, at uint64, counted bool) {
	e, d := s.mustGet(k)
	if counted {
		s.updateTotals(k, &e, d, -1)
	}
	btree.Set(&s.compacted, g, compactionMark{at, k.table})
	e.hasCompacted = true
	btree.Set(&s.entries, k, e)
	if counted {
		s.updateTotals(k, &e, d, 1)
	}
}
