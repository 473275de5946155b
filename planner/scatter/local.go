package scatter

import (
	"context"
	"errors"
	"io"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/pipeline"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Local runs fragments in this process and serves their exchange buffers. It is safe for concurrent use.
type Local struct {
	node    string
	env     operator.Env
	peers   Peers
	buffers bufferRegistry
}

// NewLocal returns the Transport for this process. peers may be nil on a single node.
func NewLocal(node string, env operator.Env, peers Peers) *Local {
	return &Local{node: node, env: env, peers: peers, buffers: bufferRegistry{byID: map[schema.ID]*exchangeBuffer{}}}
}

// Node returns the name.
func (l *Local) Node() string { return l.node }

// Run starts the fragment.
func (l *Local) Run(ctx context.Context, f *fragment.Fragment) (operator.Stream, error) {
	return l.runWithInputs(ctx, f, operator.Inputs{}, nil)
}

// runWithInputs starts a fragment. Stages missing from inputs are fetched from exchange buffers. memory is the parent
// of the fragment's grant; nil selects the node's.
func (l *Local) runWithInputs(
	ctx context.Context, f *fragment.Fragment, inputs operator.Inputs, memory *operator.Grant,
) (operator.Stream, error) {
	for _, r := range fragment.Find[*fragment.Receive](f.Root) {
		if inputs[r.Stage] != nil {
			continue
		}
		in := l.newFetchStream(r.Output)
		for _, k := range f.Buffers {
			if k.Stage == r.Stage {
				in.from = append(in.from, k)
			}
		}
		if len(in.from) > 0 { // otherwise the operator fails: a missing input is not an empty one
			inputs[r.Stage] = in
		}
	}

	env := l.env
	if memory != nil {
		env.Memory = memory
	}

	var out *exchangeBuffer
	if !f.Output.ID.IsZero() {
		out = l.newBuffer(nil, f.Output) // the fields of a fragment can be trusted only once it is built
		env.SetAside = out.setAside(fragment.Find[*fragment.SetAside](f.Root))
	}
	s, err := pipeline.Run(ctx, env, f, inputs)
	if err != nil {
		return nil, err
	}

	n := &labeledStream{Stream: s, node: l.node}
	if out == nil {
		return n, nil
	}

	out.fields = s.Fields()
	for _, aside := range fragment.Find[*fragment.SetAside](f.Root) {
		out.asides = append(out.asides, l.newBuffer(aside.Fields(), fragment.Distribution{}))
	}
	return &bufferingStream{labeledStream: n, local: l, id: f.Output.ID, out: out}, nil
}

// Send writes part of an exchange buffer as frames, followed by the end marker.
func (l *Local) Send(ctx context.Context, k *fragment.BufferRef, to io.Writer) error {
	r, err := l.buffers.newCursor(k)
	if err != nil {
		return err
	}

	w := batch.NewFrameWriter(to, r.buf.fields)
	for {
		b, frame, err := r.advance()
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case b != nil:
			err = w.Write(b)
		case frame != nil:
			_, err = to.Write(frame)
		default:
			return w.Close()
		}

		if err != nil {
			return err
		}
	}
}

// bufferingStream runs a fragment into an exchange buffer on the first Next. It returns a small output directly.
type bufferingStream struct {
	*labeledStream
	local     *Local
	id        schema.ID
	out       *exchangeBuffer
	filled    bool
	err       error
	delivered int
}

func (k *bufferingStream) Next(ctx context.Context) (*batch.Batch, error) {
	if !k.filled {
		k.filled = true
		if k.err = k.out.fill(ctx, k.labeledStream); k.err == nil && k.Buffered().Rows > 0 {
			k.local.buffers.register(k.id, k.out)
		}
	}
	if k.err != nil || k.Buffered().Rows > 0 || k.delivered == len(k.out.batches) {
		return nil, k.err
	}
	k.delivered++
	return k.out.batches[k.delivered-1], nil
}

// Stable implements operator.Lasting.
func (k *bufferingStream) Stable() bool { return true }

func (k *bufferingStream) Buffered() BufferSize { return k.out.kept() }

func (k *bufferingStream) Close() error {
	err := k.labeledStream.Close()
	k.local.buffers.unregister(k.id)
	return errors.Join(err, k.out.release())
}

func (l *Local) newBuffer(fields []batch.Field, to fragment.Distribution) *exchangeBuffer {
	grant := l.env.Memory
	if l.env.Debug.SpillAlways {
		grant = grant.Child(1)
	}
	return &exchangeBuffer{
		fields:     fields,
		keys:       to.Keys,
		byNumber:   to.ByNumber,
		partitions: max(to.Parts, 1),
		grant:      grant,
		dir:        l.env.TempDir,
	}
}

func (l *Local) newFetchStream(fields []batch.Field, from ...fragment.BufferRef) *fetchStream {
	return &fetchStream{node: l.node, buffers: &l.buffers, peers: l.peers, fields: fields, from: from}
}
