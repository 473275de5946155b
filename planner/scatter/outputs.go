package scatter

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// FewRows of a share are sent to who asked for them instead of being kept.
	FewRows = batch.MaxRows
	// frameRows is how many rows of a part are written at once.
	frameRows = batch.MaxRows / 2
	// passingBytes of all rows that a query only passes on wait in memory until their shares are complete.
	passingBytes = 64 << 20
)

// outputs is what this node keeps of fragments, by the ids of their outputs.
type outputs struct {
	mu  sync.Mutex
	all map[schema.ID]*output
}

func (o *outputs) put(id schema.ID, out *output) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.all[id] = out
}

func (o *outputs) drop(id schema.ID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.all, id)
}

func (o *outputs) read(k *fragment.Kept) (*reading, error) {
	o.mu.Lock()
	out := o.all[k.ID]
	o.mu.Unlock()
	if out == nil {
		return nil, errs.New(errs.NotFound, "rows-gone", "no rows %s are kept here: the query has ended or the node was started anew", k.ID)
	}
	if k.First < 0 || k.End > out.parts || k.First > k.End {
		return nil, errs.New(errs.Invalid, "bad-parts", "parts %d to %d of %d were asked for", k.First, k.End, out.parts)
	}
	return &reading{of: out, part: k.First, first: k.First, end: k.End}, nil
}

func (o *outputs) open(k *fragment.Kept, fields []batch.Field) (operator.Stream, error) {
	r, err := o.read(k)
	if err != nil {
		return nil, err
	}
	return &keptStream{r, fields}, nil
}

// output is the rows of one fragment, as they came while they are few, else as frames by part: in memory as far as the grant goes, then in
// a file. It does not change once it is filled.
type output struct {
	fields []batch.Field
	keys   []int
	parts  int
	grant  *operator.Grant
	dir    string
	// passing says that the rows only wait here until their fragment has ended.
	passing bool

	few      []*batch.Batch
	laid     [][]extent // by part; nil while the rows are few
	rows     int64
	bytes    int64
	reserved int64
	file     *os.File
	end      int64
	closed   bool
}

// extent is a frame: its bytes, or where they lie in the file.
type extent struct {
	b        []byte
	at, size int64
}

func (l *Local) newOutput(fields []batch.Field, to fragment.Distribution) *output {
	grant := l.env.Memory
	if l.env.Debug.SpillAlways {
		grant = grant.Child(1)
	}
	return &output{fields: fields, keys: to.Keys, parts: max(to.Parts, 1), grant: grant, dir: l.env.TempDir}
}

// fill takes all rows of a stream.
func (o *output) fill(ctx context.Context, in operator.Stream) error {
	var w *layer
	for {
		b, err := in.Next(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			break
		}
		o.rows += int64(b.Alive())
		if w == nil {
			if own := operator.Held(in, b); o.holds(own) {
				o.few = append(o.few, own)
				continue
			}
		}
		if w == nil {
			w = o.layer()
			held := o.reserved
			for _, x := range o.few {
				if err := w.add(x); err != nil {
					return err
				}
			}
			o.few = nil
			o.grant.Release(held)
			o.reserved -= held
		}
		if err := w.add(b); err != nil {
			return err
		}
	}
	if w == nil {
		return nil
	}
	return w.finish()
}

// holds reports whether a batch may be held as it is.
func (o *output) holds(b *batch.Batch) bool {
	if !o.passing {
		return o.rows <= FewRows
	}
	n := b.MemBytes()
	if !o.grant.Reserve(n) {
		return false
	}
	o.reserved += n
	return true
}

// layer cuts rows into parts and writes each part's rows in frames.
type layer struct {
	of     *output
	frames *batch.FrameWriter
	part   int // of the frame being written
	piles  []pile
	picker picker
}

func (o *output) layer() *layer {
	wayExchange.Hit()
	o.laid = make([][]extent, o.parts)
	l := &layer{of: o, piles: make([]pile, o.parts), picker: picker{keys: o.keys, parts: o.parts}}
	l.frames = batch.NewFrameWriter(l, o.fields).Give()
	return l
}

func (l *layer) add(b *batch.Batch) error {
	if l.of.parts == 1 && (b.Alive() >= frameRows/2 || len(b.Cols) == 0) {
		return l.frames.Write(b)
	}
	b = plain(b)
	for p, rows := range l.picker.split(b) {
		if len(rows) == 0 {
			continue
		}
		l.piles[p].add(b, rows)
		if l.piles[p].rows >= frameRows {
			if err := l.flush(p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *layer) flush(p int) error {
	if l.piles[p].rows == 0 {
		return nil
	}
	l.part = p
	return l.frames.Write(l.piles[p].take())
}

func (l *layer) finish() error {
	for p := range l.piles {
		if err := l.flush(p); err != nil {
			return err
		}
	}
	return nil
}

// Write takes one frame, and its bytes.
func (l *layer) Write(frame []byte) (int, error) {
	o, n := l.of, int64(len(frame))
	x := extent{size: n}
	if o.grant.Reserve(n) {
		o.reserved += n
		x.b = frame
	} else {
		if err := o.spill(frame); err != nil {
			return 0, err
		}
		x.at = o.end - n
	}
	o.bytes += n
	o.laid[l.part] = append(o.laid[l.part], x)
	return len(frame), nil
}

func (o *output) spill(frame []byte) error {
	wayExchangeSpill.Hit()
	if o.file == nil {
		if o.dir == "" {
			return errs.New(errs.Limit, "memory-limit-exceeded", "rows that are kept for other stages do not fit into the query's memory, and this node has no folder to spill to")
		}
		f, err := os.CreateTemp(o.dir, "spill-kept-*")
		if err != nil {
			return fmt.Errorf("create spill file: %w", err)
		}
		o.file = f
	}
	if _, err := o.file.WriteAt(frame, o.end); err != nil {
		return fmt.Errorf("write spill file: %w", err)
	}
	o.end += int64(len(frame))
	return nil
}

// close gives memory and file back. Who still reads from the file gets an error.
func (o *output) close() error {
	if o.closed {
		return nil
	}
	o.closed = true
	o.grant.Release(o.reserved)
	if o.file == nil {
		return nil
	}
	return errors.Join(o.file.Close(), os.Remove(o.file.Name()))
}

// picker finds the part of each row. All nodes must agree on it.
type picker struct {
	keys   []int
	parts  int
	hasher kernel.Hasher
	hashes []uint64
	rows   [][]int32
}

// partOf mixes the hash once more: operators cut by its top bits, and the rows of one part must not all agree in those.
func partOf(hash uint64, parts int) int {
	return int(kernel.HashUint64(hash) >> 32 * uint64(parts) >> 32)
}

// split lists the rows of each part; the lists are valid until the next call.
func (p *picker) split(b *batch.Batch) [][]int32 {
	if p.rows == nil {
		p.rows = make([][]int32, p.parts)
	}
	for i := range p.rows {
		p.rows[i] = p.rows[i][:0]
	}
	if len(p.hashes) < b.Len {
		p.hashes = make([]uint64, max(b.Len, batch.MaxRows))
	}
	clear(p.hashes[:b.Len])
	for i, c := range p.keys {
		p.hasher.Hash(p.hashes, b.Cols[c], nil, i > 0)
	}
	for r, h := range p.hashes[:b.Len] {
		k := partOf(h, p.parts)
		p.rows[k] = append(p.rows[k], int32(r))
	}
	return p.rows
}

// reading is one pass over some parts of an output.
type reading struct {
	of               *output
	part, first, end int
	at               int
	picker           *picker
	stored           bool // the last frame lay in the file
}

// next gives rows that came in no frame, or a frame; neither at the end.
func (r *reading) next() (*batch.Batch, []byte, error) {
	if r.of.laid == nil {
		b := r.nextOfFew()
		return b, nil, nil
	}
	for ; r.part < r.end; r.part, r.at = r.part+1, 0 {
		if r.at == len(r.of.laid[r.part]) {
			continue
		}
		x := r.of.laid[r.part][r.at]
		r.at++
		if r.stored = x.b == nil; !r.stored {
			return nil, x.b, nil
		}
		x.b = make([]byte, x.size)
		if _, err := r.of.file.ReadAt(x.b, x.at); err != nil {
			return nil, nil, fmt.Errorf("read spill file: %w", err)
		}
		return nil, x.b, nil
	}
	return nil, nil, nil
}

func (r *reading) nextOfFew() *batch.Batch {
	for r.at < len(r.of.few) {
		b := r.of.few[r.at]
		r.at++
		if r.end-r.first == r.of.parts {
			return b
		}
		if r.picker == nil {
			r.picker = &picker{keys: r.of.keys, parts: r.of.parts}
		}
		var mine []int32
		for _, rows := range r.picker.split(b)[r.first:r.end] {
			mine = append(mine, rows...)
		}
		if len(mine) > 0 {
			return (&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: mine}).Compact()
		}
	}
	return nil
}

// keptStream reads an output of this node.
type keptStream struct {
	from   *reading
	fields []batch.Field
}

func (s *keptStream) Fields() []batch.Field  { return s.fields }
func (s *keptStream) Stats() *operator.Stats { return nil }
func (s *keptStream) Close() error           { return nil }

// Lasting is part of operator.Lasting.
func (s *keptStream) Lasting() bool { return true }

func (s *keptStream) Next(context.Context) (*batch.Batch, error) {
	b, frame, err := s.from.next()
	switch {
	case frame == nil:
		return b, err
	case !s.from.stored:
		return batch.DecodeFrame(frame, s.fields)
	}
	return batch.NewFrameReader(bytes.NewReader(frame), s.fields).Next()
}
