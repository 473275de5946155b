package remote

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"github.com/assaydb/assay/planner/admission"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Limits of what a node does for others. Zero values are the defaults.
type Limits struct {
	MaxFragments  int           // that compute at once; default 32
	MaxQueue      int           // that may wait for their turn; default 1024
	QueueWait     time.Duration // for the first turn; default 10 s
	FragmentBytes int64         // of one encoded fragment; default 512 MiB: it may bring constant rows along
}

func (l Limits) withDefaults() Limits {
	if l.MaxFragments <= 0 {
		l.MaxFragments = 32
	}
	if l.MaxQueue <= 0 {
		l.MaxQueue = 1024
	}
	if l.QueueWait <= 0 {
		l.QueueWait = 10 * time.Second
	}
	if l.FragmentBytes <= 0 {
		l.FragmentBytes = 512 << 20
	}
	return l
}

// ServerConfig of a Server. Local and From are required.
type ServerConfig struct {
	Local  *scatter.Local               // runs the fragments, with memory from its own grant
	From   func(r *http.Request) string // names the node that asks, by its certificate
	Limits Limits
	Logger *slog.Logger // nil discards
}

// Server runs fragments for other nodes.
type Server struct {
	local  *scatter.Local
	from   func(r *http.Request) string
	limits Limits
	turns  *admission.Queue
	log    *slog.Logger
}

// NewServer returns a Server.
func NewServer(c ServerConfig) *Server {
	l := c.Limits.withDefaults()
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return &Server{local: c.Local, from: c.From, limits: l, log: c.Logger, turns: admission.New(admission.Limits{
		Running: l.MaxFragments, Waiting: l.MaxQueue, Wait: l.QueueWait,
		Busy: func() error {
			return admission.Refused("too-many-fragments", "%d parts of other nodes' queries run already on node %s (max_fragments)", l.MaxFragments, c.Local.Node())
		},
	})}
}

// Register puts the handlers on the peer port. Their answers may take as long as a query does.
func (s *Server) Register(handle func(pattern string, h func(w http.ResponseWriter, r *http.Request) error)) {
	handle("POST /fragments", s.run)
	handle("GET /kept/{id}", s.kept)
}

// soonBytes is what a fragment may read to be one that is soon over.
const soonBytes = 64 << 20

// run answers a fragment. While a batch is written nobody waits for this fragment's turn: it is left to others, so that no fragment
// that computes waits for one that is read slowly.
func (s *Server) run(w http.ResponseWriter, r *http.Request) error {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, s.limits.FragmentBytes))
	if err != nil {
		return errs.New(errs.TooLarge, "fragment-too-large", "read a fragment of at most %d bytes: %w", s.limits.FragmentBytes, err)
	}
	f, err := fragment.Decode(body)
	if err != nil {
		return err
	}
	var warnings *expr.Warnings
	if r.URL.Query().Has("warnings") {
		warnings = &expr.Warnings{}
	}
	ctx := expr.WithWarnings(r.Context(), warnings)
	permit, err := s.turns.Acquire(ctx, s.from(r), reads(f.Root) <= soonBytes)
	if err != nil {
		return err
	}
	defer permit.Release()
	rows, err := s.local.Run(ctx, f)
	if err != nil {
		return err
	}
	defer func() {
		if err := rows.Close(); err != nil {
			s.log.Warn("the end of another node's fragment", "query", f.Query, "stage", f.Stage, "error", err)
		}
	}()
	out := newAnswer(w, f.Root.Fields())
	defer out.close()
	for {
		b, err := rows.Next(ctx)
		permit.Release()
		if err := out.warn(warnings); err != nil {
			return s.ended(ctx, err)
		}
		switch {
		case err != nil:
			return s.ended(ctx, out.fail(err))
		case b == nil:
			end := done{Stats: rows.Stats()}
			if k, ok := rows.(scatter.BufferedStream); ok {
				end.Left = k.Buffered()
			}
			if err := out.end(end); err != nil || end.Left.Rows == 0 {
				return s.ended(ctx, err)
			}
			<-ctx.Done() // the rows stay as long as the connection
			return nil
		}
		if err := out.rows(b); err != nil {
			return s.ended(ctx, err)
		}
		if err := permit.Reacquire(ctx); err != nil {
			return s.ended(ctx, err)
		}
	}
}

// ended cuts an answer that has begun and cannot go on: the other side must not take it for a whole one.
func (s *Server) ended(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	if ctx.Err() == nil {
		s.log.Warn("an answer to another node was cut", "error", err)
	}
	panic(http.ErrAbortHandler)
}

func reads(n fragment.Node) int64 {
	total := int64(0)
	if s, ok := n.(*fragment.Scan); ok {
		for i := range s.Segments {
			total += s.Segments[i].Bytes
		}
	}
	for _, in := range n.Inputs() {
		total += reads(in)
	}
	return total
}

// kept answers with rows that this node keeps for a query, of one share or of several, one after another.
func (s *Server) kept(w http.ResponseWriter, r *http.Request) error {
	id, err := schema.ParseID(r.PathValue("id"))
	if err != nil {
		return err
	}
	k := fragment.BufferRef{ID: id}
	var bad [2]error
	k.First, bad[0] = strconv.Atoi(r.FormValue("first"))
	k.End, bad[1] = strconv.Atoi(r.FormValue("end"))
	if err := errors.Join(bad[:]...); err != nil {
		return errs.New(errs.Invalid, "bad-parts", "first and end must be numbers: %w", err)
	}
	to := &counted{w: w}
	if err := s.local.Send(r.Context(), &k, to); err != nil {
		if to.n == 0 {
			return err
		}
		return s.ended(r.Context(), err)
	}
	for _, then := range r.Form["then"] {
		if k.ID, err = schema.ParseID(then); err != nil {
			return s.ended(r.Context(), err)
		}
		before := to.n
		if err := s.local.Send(r.Context(), &k, to); err != nil && to.n > before {
			return s.ended(r.Context(), err)
		} else if err != nil {
			return nil //nolint:nilerr // whoever reads asks for this one, and hears why
		}
	}
	return nil
}

type counted struct {
	w io.Writer
	n int64
}

func (c *counted) Write(b []byte) (int, error) {
	n, err := c.w.Write(b)
	c.n += int64(n)
	return n, err
}
