package planner

import (
	"cmp"
	"context"
	"time"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/portion"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/priority"
)

// A statement that stores many rows is planned here, with its caller's rights, limits and budget. Its pieces are plans,
// which any node runs without knowing the statement.

const (
	minDividedBytes = 256 << 10 // of an INSERT for which a client waits
	minSharedBytes  = 1 << 30   // of a piece whose scans go to other nodes too

)

// RunPlan implements pieces.PlanRunner.
func (e *Engine) RunPlan(
	ctx context.Context, encoded []byte, consume func(store.Rows) error,
) (read pieces.Reading, _ error) {
	p, plan, err := portion.Decode(encoded, e.limits.MemoryBytes)
	if err != nil {
		return read, err
	}
	warnings := &expr.Warnings{}
	ctx, cancel := withQueryTimeout(expr.WithWarnings(ctx, warnings), p.Timeout)
	defer cancel()
	ticket := e.scheduler.NewTicket("") // all jobs together get the share of one user
	defer ticket.Close()
	ticket.MakeHeavy()
	ctx = priority.With(ctx, ticket)
	stream, err := e.scatter.Run(ctx, plan)
	if err != nil {
		return read, err
	}

	err = consume(func(context.Context) (*batch.Batch, error) {
		b, err := stream.Next(ctx)
		if err == nil && p.Strict {
			err = strictError(warnings)
		}
		if err == nil {
			err = firstMistake(warnings.Since(0), p.Refused)
		}
		if err == nil && p.Signs != nil {
			err = store.CheckSigns(b, p.Signs.Def)
		}
		if err != nil {
			return nil, cmp.Or(context.Cause(ctx), err)
		}
		return b, nil
	})
	read = pieces.Reading{Estimate: p.Estimate, Bytes: stream.Stats().Total().BytesScanned, Warnings: warnings.Since(0)}
	return read, cmp.Or(err, stream.Close())
}

// withQueryTimeout sets no deadline if the timeout is 0.
func withQueryTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if timeout == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, timeout,
		errs.New(errs.Timeout, "query-timeout", "the query ran longer than its timeout of %s", timeout))
}

// charge does for a plan that runs in pieces what runPlan does before it starts one.
func (s *execution) charge(plan *physical.Plan) error {
	if err := s.checkBytes(plan); err != nil {
		return err
	}
	if err := s.admit(plan); err != nil {
		return err
	}
	if err := s.reserve(plan); err != nil {
		return err
	}
	s.meter.charged += plan.Bytes
	return nil
}

// account replaces the estimate of a piece by what it has read.
func (s *execution) account(r pieces.Reading) {
	s.meter.charged += r.Bytes - r.Estimate
	for _, w := range r.Warnings {
		s.env.Warnings.Add(w)
	}
}

// canShare reports whether the statement's plans can run without it. Some system tables are filled while they are read.
func (s *execution) canShare() bool { return s.shares && !s.footprint.read.system }

// encodePiece plans and charges a piece.
func (s *execution) encodePiece(b *bind.Binder, tree logical.Node, p portion.Portion) ([]byte, error) {
	plan, err := s.planTree(b, tree)
	if err != nil {
		return nil, err
	}
	if err := s.charge(plan); err != nil {
		return nil, err
	}
	p.Estimate, p.Large = plan.Bytes, plan.Bytes >= minSharedBytes
	p.Refused = s.refusedMistakes()
	return p.Encode(plan.Plan)
}

// divide returns the rows of an INSERT by segment, or nil if that is impossible or not worth it. The caller must
// charge the plan.
func (s *execution) divide(plan *physical.Plan, in *Insertion) *pieces.Query {
	large := pieces.Of(s.ctx).IsDetached() || s.scatter.Nodes() > 1 && plan.Bytes >= minDividedBytes
	if !large || !s.canShare() || s.footprint.read.volatile {
		return nil
	}
	division := portion.Divide(plan.Plan)
	if division == nil || len(division.Segments()) < max(2, min(s.scatter.Nodes(), 3)) {
		return nil
	}

	p, refund := portion.Portion{Strict: true, Refused: s.refusedMistakes()}, plan.Bytes
	if in.Expect != 0 { // a new table may copy whatever is stored
		p.Signs = &catalog.TableText{Def: in.Table}
	}
	return &pieces.Query{
		Segments:   division.Segments(),
		Restricted: s.footprint.restricted,
		Plan:       func(part pieces.Selection) ([]byte, error) { return p.Encode(division.Only(part.Segments)) },
		Account: func(r pieces.Reading) {
			r.Estimate, refund = refund, 0
			s.account(r)
		},
	}
}

// CommitPeriods gives each period the whole timeout, unless the caller has set one.
func (st storingStatement) CommitPeriods(
	cmd *catalog.RefreshSummary, b *bind.Binder, whole logical.Node, periods []string, only func(string) logical.Node,
) (index uint64, done bool, _ error) {
	s := st.exec
	if len(periods) < 2 || !s.shares {
		return 0, false, nil
	}
	plan, err := s.planTree(b, whole)
	if err != nil || !s.canShare() {
		return 0, false, err
	}
	if err := s.checkBytes(plan); err != nil {
		return 0, false, err
	}

	if cmd.Expect == 0 {
		s.keepTableID(&cmd.Table)
	}
	var p portion.Portion
	if s.req.Timeout == 0 && !pieces.Of(s.ctx).IsDetached() {
		p.Timeout, s.ctx = s.limits.Timeout, expr.WithWarnings(s.untimed, s.env.Warnings)
	}
	index, err = s.writer.RefreshPeriods(s.ctx, cmd, &pieces.Query{
		Periods: periods, Restricted: s.footprint.restricted ||
			s.guard.Rights().Principal().UserID != s.principal.UserID,
		Account: s.account,
		Plan:    func(part pieces.Selection) ([]byte, error) { return s.encodePiece(b, only(part.Period), p) },
	})
	return index, true, err
}
