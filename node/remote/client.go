package remote

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// Caller sends requests to the peer ports of members; *peer.Network is one. Any answer but a 2xx is returned as the error that the other
// side had; cancelling ctx cuts the connection.
type Caller interface {
	Call(ctx context.Context, node string, r *http.Request) (*http.Response, error)
}

// aliveEvery is how often a node that owes an answer gives a sign of life, silence how long it may give none.
const (
	aliveEvery = time.Second
	silence    = 6 * aliveEvery
)

// Client asks other nodes. It is safe for concurrent use.
type Client struct {
	to      Caller
	silence time.Duration
}

// NewClient returns a Client.
func NewClient(to Caller) *Client { return &Client{to: to, silence: silence} }

// Impatient returns a Client that gives a silent node up after so long, for tests. It must be more than the second between signs of life.
func (c *Client) Impatient(silence time.Duration) *Client { return &Client{c.to, silence} }

// Node returns the transport to a member.
func (c *Client) Node(id string) scatter.Transport { return transport{c, id} }

type transport struct {
	client *Client
	node   string
}

func (t transport) Node() string { return t.node }

// Run sends a fragment. It returns once the node has admitted it.
func (t transport) Run(ctx context.Context, f *fragment.Fragment) (operator.Stream, error) {
	body, err := fragment.Append(nil, f)
	if err != nil {
		return nil, err
	}
	s := &stream{node: t.node, fields: f.Root.Fields(), silence: t.client.silence}
	if err := t.client.open(ctx, s, http.MethodPost, "/fragments?warnings", body); err != nil {
		return nil, err
	}
	var version [1]byte
	if _, err := io.ReadFull(s.in, version[:]); err != nil {
		return nil, errors.Join(s.lost(err), s.Close())
	}
	if version[0] != wireVersion {
		return nil, errors.Join(errs.New(errs.Unavailable, "other-version", "node %s answers in version %d, this node reads %d", t.node, version[0], wireVersion), s.Close())
	}
	return s, nil
}

// Fetch reads rows that a member keeps: the answer goes on to those of the other shares, unless the member is older than that.
func (c *Client) Fetch(ctx context.Context, from []fragment.BufferRef, fields []batch.Field) (operator.Stream, error) {
	k := &from[0]
	s := &stream{node: k.Node, fields: fields, plain: true, silence: c.silence, follow: len(from) - 1}
	path := fmt.Appendf(nil, "/kept/%s?first=%d&end=%d", k.ID, k.First, k.End)
	for i := range from[1:] {
		path = fmt.Appendf(path, "&then=%s", from[1+i].ID)
	}
	return s, c.open(ctx, s, http.MethodGet, string(path), nil)
}

func (c *Client) open(ctx context.Context, s *stream, method, path string, body []byte) error {
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	r, err := http.NewRequestWithContext(s.ctx, method, path, bytes.NewReader(body))
	if err != nil {
		s.cancel(err)
		return fmt.Errorf("ask node %s: %w", s.node, err)
	}
	res, err := c.to.Call(s.ctx, s.node, r) //nolint:bodyclose // the stream closes it
	if err != nil {
		err = s.lost(err)
		s.cancel(err)
		return err
	}
	s.body, s.in = res.Body, bufio.NewReaderSize(res.Body, 64<<10)
	s.frames = batch.NewFrameReader(s.in, s.fields)
	return nil
}

// stream is an answer as it comes in. It implements scatter.Keeping.
type stream struct {
	node   string
	fields []batch.Field
	plain  bool // frames alone
	follow int  // shares whose rows come behind these

	silence time.Duration

	ctx    context.Context
	cancel context.CancelCauseFunc
	body   io.ReadCloser
	in     *bufio.Reader
	frames *batch.FrameReader
	over   bool
	end    done
}

func (s *stream) Fields() []batch.Field { return s.fields }

// Next returns the next batch; it owns its memory.
func (s *stream) Next(ctx context.Context) (*batch.Batch, error) {
	if s.over {
		return nil, nil
	}
	stop := context.AfterFunc(ctx, func() { s.cancel(context.Cause(ctx)) })
	defer stop()
	quiet := time.AfterFunc(s.silence, func() {
		s.cancel(errs.New(errs.Unavailable, "node-silent", "node %s says nothing any more", s.node))
	})
	defer quiet.Stop()
	b, err := s.section(quiet)
	if err != nil {
		return nil, s.lost(err)
	}
	s.over = b == nil
	return b, nil
}

// NextBuffer is part of scatter.Following. An answer that ends before the next share is one that broke off.
func (s *stream) NextBuffer() bool {
	if !s.over || s.follow == 0 {
		return false
	}
	s.over, s.follow, s.frames = false, s.follow-1, batch.NewFrameReader(s.in, s.fields)
	return true
}

// Stable is part of operator.Lasting.
func (s *stream) Stable() bool { return true }

// section reads on to the next rows or to the end.
func (s *stream) section(quiet *time.Timer) (*batch.Batch, error) {
	for !s.plain {
		kind, err := s.in.ReadByte()
		if err != nil {
			return nil, noEOF(err)
		}
		quiet.Reset(s.silence)
		switch kind {
		case sectionAlive:
			continue
		case sectionWarnings:
			var list []expr.Warning
			if err := readSection(s.in, &list); err != nil {
				return nil, err
			}
			for _, w := range list {
				expr.WarningsOf(s.ctx).Add(w)
			}
			continue
		case sectionRows:
			return s.frames.Next()
		case sectionDone:
			return nil, readSection(s.in, &s.end)
		case sectionFailed:
			var f failure
			if err := readSection(s.in, &f); err != nil {
				return nil, err
			}
			return nil, f.error()
		}
		return nil, errs.New(errs.Corrupt, "bad-answer", "section %q is unknown", kind)
	}
	return s.frames.Next()
}

// lost classifies what broke: a node that cannot be reached is no fault of the query.
func (s *stream) lost(err error) error {
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	if errs.As(err) != nil {
		return err
	}
	return errs.New(errs.Unavailable, "node-unreachable", "the connection to node %s broke: %w", s.node, err)
}

// Buffered says what the node keeps.
func (s *stream) Buffered() scatter.BufferSize { return s.end.Left }

// Stats is what the node said at the end.
func (s *stream) Stats() *operator.Stats { return s.end.Stats }

// Close cuts the connection, unless the answer was read whole and the node keeps nothing for it.
func (s *stream) Close() error {
	if s.over && s.end.Left.Rows == 0 && s.follow == 0 {
		_, _ = io.Copy(io.Discard, s.in) // to its end, so that the connection can be used again
	}
	s.cancel(errs.New(errs.Canceled, "canceled", "the query was closed"))
	if s.body != nil {
		s.body.Close()
	}
	return nil
}
