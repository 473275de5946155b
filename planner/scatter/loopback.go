package scatter

import (
	"bytes"
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Loopback is an in-process cluster that passes fragments and rows through their wire formats. Tests use it to show
// that results do not depend on the number of nodes.
type Loopback struct {
	place func(*schema.Segment) int
	nodes []*Local
}

// NewLoopback returns a cluster of nodes that share env. place maps a segment to its node; nil puts all on the first.
func NewLoopback(env operator.Env, place func(*schema.Segment) int, names ...string) *Loopback {
	c := &Loopback{place: place}
	for _, n := range names {
		c.nodes = append(c.nodes, NewLocal(n, env, c))
	}
	return c
}

// Local is the first node: the coordinator.
func (c *Loopback) Local() *Local { return c.nodes[0] }

// View returns the cluster itself: it never changes.
func (c *Loopback) View() View { return c }

// Nodes returns an encoding transport for every node, including the coordinator.
func (c *Loopback) Nodes() []Transport {
	var out []Transport
	for _, n := range c.nodes {
		out = append(out, loopbackTransport{n})
	}
	return out
}

// Holders names one node.
func (c *Loopback) Holders(seg *schema.Segment, to []int) []int {
	if c.place == nil {
		return append(to, 0)
	}
	return append(to, c.place(seg))
}

// Fetch implements Peers.
func (c *Loopback) Fetch(
	ctx context.Context, from []fragment.BufferRef, fields []batch.Field,
) (operator.Stream, error) {
	k := &from[0]
	for _, n := range c.nodes {
		if n.node == k.Node {
			var buf bytes.Buffer
			if err := n.Send(ctx, k, &buf); err != nil {
				return nil, err
			}
			return &loopbackStream{fields: fields, in: batch.NewFrameReader(&buf, fields)}, nil
		}
	}
	return nil, errs.New(errs.Unavailable, "no-node", "there is no node %s", k.Node)
}

// loopbackTransport encodes and decodes each fragment before running it.
type loopbackTransport struct{ to *Local }

func (t loopbackTransport) Node() string { return t.to.node }

func (t loopbackTransport) Lease(ctx context.Context, id schema.ID, memoryLimit int64) (Lease, error) {
	return t.to.Lease(ctx, id, memoryLimit)
}

func (t loopbackTransport) Run(ctx context.Context, f *fragment.Fragment) (operator.Stream, error) {
	sent, err := fragment.Append(nil, f)
	if err != nil {
		return nil, err
	}

	received, err := fragment.Decode(sent)
	if err != nil {
		return nil, err
	}

	received.Lease, received.Broadcasts = f.Lease, f.Broadcasts
	s, err := t.to.Run(ctx, received)
	if err != nil {
		return nil, err
	}

	w := &loopbackStream{from: s, fields: s.Fields()}
	w.out = batch.NewFrameWriter(&w.buf, w.fields)
	w.in = batch.NewFrameReader(&w.buf, w.fields)
	return w, nil
}

// loopbackStream passes every batch through a frame.
type loopbackStream struct {
	from   operator.Stream // nil if all frames are already written
	fields []batch.Field
	buf    bytes.Buffer
	out    *batch.FrameWriter
	in     *batch.FrameReader
}

func (w *loopbackStream) Fields() []batch.Field { return w.fields }

func (w *loopbackStream) Next(ctx context.Context) (*batch.Batch, error) {
	if w.from != nil && w.buf.Len() == 0 {
		b, err := w.from.Next(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		if err := w.out.Write(b); err != nil {
			return nil, err
		}
	}
	return w.in.Next()
}

// Stable implements operator.Lasting.
func (w *loopbackStream) Stable() bool { return true }

func (w *loopbackStream) Buffered() BufferSize {
	if k, ok := w.from.(BufferedStream); ok {
		return k.Buffered()
	}
	return BufferSize{}
}

func (w *loopbackStream) Close() error {
	if w.from == nil {
		return nil
	}
	return w.from.Close()
}

func (w *loopbackStream) Stats() *operator.Stats {
	if w.from == nil {
		return nil
	}
	return w.from.Stats()
}
