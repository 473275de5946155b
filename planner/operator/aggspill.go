package operator

import (
	"cmp"
	"context"
	"fmt"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/ways"
)

var (
	wayAggSpill        = ways.Taken("aggregation spill: by key")
	wayAggSpillLogs    = ways.Merged("aggregation spill: by key", "row logs")
	wayAggSpillAgain   = ways.Taken("aggregation spill: partition divided again")
	wayAggSpillPieces  = ways.Taken("aggregation spill: state in pieces")
	wayAggSpillForward = ways.Taken("aggregation spill: large group forwarded")
)

// aggSpill is the spilled part of an aggregation: radixParts files of keys and partial states, by the hash of the keys.
// Each partition is finished by itself. One that is still too large is divided by further bits, unless it has few
// groups: then the states are what is large, and finishLarge takes over.
type aggSpill struct {
	agg   *aggregation
	level int
	files []*spillFile
	next  atomic.Int64

	mu   sync.Mutex
	keys [radixParts][]uint32 // different hashes in each partition, at most fewGroups+1
}

const (
	maxSpillLevel = 5 // five levels of five bits separate any keys that 25 bits of hash can
	fewGroups     = 8
)

func (a *aggregation) newSpill(level int) (*aggSpill, error) {
	wayAggSpill.Hit()
	wayAggSpillAgain.HitIf(level > 0)
	s := &aggSpill{agg: a, level: level}
	for p := range radixParts {
		f, err := a.run.spill.create(fmt.Sprintf("aggregate-%d-%d", level, p))
		if err != nil {
			return nil, err
		}
		s.files = append(s.files, f)
	}
	a.stats.files.Add(radixParts)
	return s, nil
}

// spill moves the table into the aggregation's partitions, which the first caller makes.
func (t *aggTable) spill() error {
	a := t.agg
	a.spillMu.Lock()
	if a.spilled == nil {
		s, err := a.newSpill(0)
		if err != nil {
			a.spillMu.Unlock()
			return err
		}
		a.spilled = s
	}
	a.spillMu.Unlock()
	return t.spillTo(a.spilled)
}

func (t *aggTable) spillTo(s *aggSpill) error {
	defer t.release()
	for _, l := range t.rowLogs() {
		wayAggSpillLogs.Hit()
		if err := l.foldAll(); err != nil {
			return err
		}
		if err := l.into.spill(&l.hold); err != nil {
			return err
		}
	}
	if t.groups == 0 {
		return t.reset()
	}
	if t.scratch == nil {
		t.scratch = &frameBuffer{}
	}
	parts := [][]int32{{0}}
	if t.keys != nil {
		parts = t.keys.partitions(radixBits*s.level, radixBits)
		s.countKeys(t.keys, parts)
	}
	for p, groups := range parts {
		if err := t.spillPart(s, p, groups); err != nil {
			return err
		}
	}
	return t.reset()
}

func (s *aggSpill) countKeys(keys *groupTable, parts [][]int32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p, groups := range parts {
		for i := 0; i < len(groups) && len(s.keys[p]) <= fewGroups; i++ {
			if hash := uint32(keys.hash(groups[i]) >> 32); !slices.Contains(s.keys[p], hash) {
				s.keys[p] = append(s.keys[p], hash)
			}
		}
	}
}

// cut is how many of n groups go into one batch: few when their states are large.
func (t *aggTable) cut(n, most int) int {
	each := t.bytes()/int64(max(t.groups, 1)) + 1
	return max(1, min(n, most, int(frameBytes/each)))
}

// frameBytes is about how large a batch of states may be.
const frameBytes = 4 << 20

// statePieces is into how many frames a state of that size is divided: writing a frame copies it several times.
func statePieces(bytes int64) int { return min(1<<bits.Len64(uint64(bytes/(2*frameBytes))), 32) }

func (t *aggTable) spillPart(s *aggSpill, p int, groups []int32) error {
	pieces := statePieces(t.bytes() / int64(t.groups))
	for chunk := range slices.Chunk(groups, t.cut(len(groups), batch.MaxRows)) {
		for piece := range pieces {
			if err := t.agg.run.stopped(); err != nil {
				return err
			}
			cols, err := t.stateColumns(chunk, piece, pieces)
			if err != nil {
				return err
			}
			written, err := s.files[p].write(&batch.Batch{Cols: cols, Len: len(chunk)}, t.scratch)
			if err != nil {
				return err
			}
			t.agg.stats.spilled.Add(written)
		}
	}
	return nil
}

// stateColumns gives keys and piece p of n of the states. A state that cannot be divided is whole in piece 0.
func (t *aggTable) stateColumns(groups []int32, p, n int) ([]*batch.Vector, error) {
	if n == 1 {
		return t.columns(groups, true, nil)
	}
	wayAggSpillPieces.Hit()
	var out []*batch.Builder
	for _, k := range t.agg.keys {
		out = append(out, batch.NewBuilder(k, len(groups)))
	}
	if t.keys != nil {
		t.keys.emit(out, groups)
	}
	for i, st := range t.states {
		spec := t.specs[i]
		types, err := aggregate.StateTypes(spec)
		if err != nil {
			return nil, err
		}
		var cols []*batch.Builder
		for _, typ := range types {
			cols = append(cols, batch.NewBuilder(typ, len(groups)))
		}
		if sp, ok := st.(aggregate.Divisible); ok {
			sp.AppendPart(cols, groups, p, n)
		} else if p == 0 {
			st.AppendState(cols, groups)
		} else if err := appendEmpty(spec, cols, len(groups)); err != nil {
			return nil, err
		}
		out = append(out, cols...)
	}
	return finishAll(out), nil
}

// appendEmpty appends the state of n empty groups.
func appendEmpty(spec aggregate.Spec, cols []*batch.Builder, n int) error {
	st, err := aggregate.New(spec)
	if err != nil {
		return err
	}
	st.Grow(1)
	st.AppendState(cols, make([]int32, n))
	return nil
}

func finishAll(bs []*batch.Builder) []*batch.Vector {
	out := make([]*batch.Vector, len(bs))
	for i, b := range bs {
		out[i] = b.Finish()
	}
	return out
}

// take gives the next finished partition.
func (s *aggSpill) take(ctx context.Context, out *groupOutput) (bool, error) {
	for {
		if out.loading == nil {
			if err := s.openNext(out); err != nil || out.loading == nil {
				return false, cmp.Or(err, ctx.Err())
			}
		}
		t, err := out.loading.next(out)
		if err != nil {
			return false, err
		}
		if t.len() > 0 {
			return true, out.start(s.agg, t)
		}
		t.release()
	}
}

// partitionLoad is a partition that a puller is reading back.
type partitionLoad struct {
	from   *aggSpill
	part   int
	frames *spillReader
}

// openNext sets out.loading to the next partition, if there is one; those of the innermost nested spill come first.
func (s *aggSpill) openNext(out *groupOutput) error {
	for {
		from := s
		if n := len(out.nested); n > 0 {
			from = out.nested[n-1]
		}
		if p := int(from.next.Add(1)) - 1; p < len(from.files) {
			frames, err := from.files[p].rewind()
			out.loading = &partitionLoad{from: from, part: p, frames: frames}
			return err
		}
		if from == s {
			return nil
		}
		out.nested = out.nested[:len(out.nested)-1]
	}
}

// next returns a table to emit, which is empty when the partition went into a nested spill.
func (l *partitionLoad) next(out *groupOutput) (*aggTable, error) {
	a, file := l.from.agg, l.from.files[l.part]
	t, err := a.newStateTable()
	if err != nil {
		return nil, err
	}
	full, err := l.fill(t)
	if err != nil {
		return nil, err
	}

	keys, divisible := len(l.from.keys[l.part]), slices.ContainsFunc(t.states, isDivisible)
	large := keys <= 1 || keys <= fewGroups && divisible || l.from.level+1 >= maxSpillLevel
	if full && large && divisible && a.node.Mode == fragment.Partial {
		wayAggSpillForward.Hit()
		return t, nil // the final aggregation merges the rest of these groups
	}

	out.loading = nil
	defer file.discard()
	switch {
	case !full:
		return t, nil
	case large:
		t.release()
		return a.finishLarge(file)
	}
	deeper, err := l.divide(t)
	out.nested = append(out.nested, deeper)
	return t, err
}

// divide moves a full table and the rest of the partition into a nested spill.
func (l *partitionLoad) divide(t *aggTable) (*aggSpill, error) {
	deeper, err := t.agg.newSpill(l.from.level + 1)
	for err == nil && t.len() > 0 {
		if err = t.spillTo(deeper); err == nil {
			_, err = l.fill(t)
		}
	}
	return deeper, err
}

// fill merges frames into a table until they end or the table is full.
func (l *partitionLoad) fill(t *aggTable) (full bool, err error) {
	for t.len() == 0 || t.mayLoad(t.bytes()) || t.shrink() && t.mayLoad(t.bytes()) {
		if err := t.agg.run.stopped(); err != nil {
			return false, err
		}
		b, err := l.frames.next()
		if b == nil || err != nil {
			return false, err
		}
		if err := t.fold(b); err != nil {
			return false, err
		}
	}
	return true, nil
}

// mayLoad reports whether a table that is read back may hold so many bytes. A small amount is always allowed, as the
// buffers of frames are: otherwise a worker would divide its partition again and again while another holds the grant.
func (t *aggTable) mayLoad(bytes int64) bool {
	return bytes <= t.reserved || t.reserve(bytes-t.reserved) ||
		bytes <= min(max(t.agg.run.grant.Limit()/8, 4*accountStep), frameBytes)
}

// eachFrame reads a spill file from its start.
func (a *aggregation) eachFrame(file *spillFile, f func(*batch.Batch) error) error {
	frames, err := file.rewind()
	for err == nil {
		var b *batch.Batch
		if b, err = frames.next(); b == nil {
			break
		}
		err = cmp.Or(f(b), a.run.stopped())
	}
	return err
}
