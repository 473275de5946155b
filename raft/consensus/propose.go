package consensus

import (
	"cmp"
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Propose replicates and applies a command. It works on any node. The error is one of:
//
//   - nil: the command is durable and applied locally.
//   - a catalog error (Conflict, NotFound, ...): it was refused and changed nothing.
//   - Unavailable with "no-leader" or "busy": it never started and may be retried.
//   - Unavailable with "outcome-unknown": it may yet take effect. Call Barrier and check the catalog before retrying or
//     deleting any files.
//
// If the command or a kind that it writes needs a higher format level, Propose first raises it; see RaiseLevel.
//
// It refuses a command that would change a table with a key without comparing keys. Package ingest/txn commits those.
func (l *Log) Propose(ctx context.Context, c catalog.Command) (catalog.Result, error) {
	if err := l.Snapshot().CheckKeysCompared(c); err != nil {
		return catalog.Result{}, err
	}

	cause := catalog.Cause(c)
	level, err := catalog.CheckKinds(cause)
	if err != nil {
		return catalog.Result{}, err
	}

	if err := l.Snapshot().CheckProtection(cause); err != nil {
		return catalog.Result{}, err
	}

	l.Snapshot().WithholdIdentifiers(c)
	cmd := catalog.Encode(l.Snapshot().MakeUndoable(c))
	if len(cmd) > catalog.MaxCommandBytes {
		return catalog.Result{}, errs.New(errs.TooLarge, "command-too-large",
			"the catalog command has %d bytes; the limit is %d", len(cmd), catalog.MaxCommandBytes).
			WithHint("split the load or use fewer partitions")
	}
	if admit := l.conf.BeforePropose; admit != nil {
		if err := admit(ctx, cause, l.Snapshot()); err != nil {
			return catalog.Result{}, err
		}
	}
	if err := l.RaiseLevel(ctx, max(level, catalog.RequiredLevel(cmd))); err != nil {
		return catalog.Result{}, err
	}

	before := l.Snapshot()
	res, err := l.proposeEncoded(ctx, cmd)
	if err == nil && res.Index > before.Index() && l.conf.AfterPropose != nil {
		l.conf.AfterPropose(ctx, cause, before, res.Index)
	}
	return res, err
}

func (l *Log) proposeEncoded(ctx context.Context, cmd []byte) (catalog.Result, error) {
	if err := l.Err(); err != nil {
		return catalog.Result{}, err
	}

	ctx, cancel := l.withDeadline(ctx)
	defer cancel()
	if err := ctx.Err(); err != nil {
		return catalog.Result{}, errNotStarted(err)
	}
	if l.conf.Network == nil {
		out := l.appendLocal(ctx, nil, cmd)
		return out.res, out.err
	}
	return l.replicate(ctx, cmd)
}

// appendLocal appends a command to the log. It fails unless this node is the leader.
func (l *Log) appendLocal(ctx context.Context, extensions, cmd []byte) outcome {
	f := l.raft.ApplyLog(raft.Log{Data: cmd, Extensions: extensions}, remaining(ctx))
	if err := wait(ctx, f); err != nil {
		return outcome{err: l.proposeError(err)}
	}
	return f.Response().(outcome)
}

// replicate proposes a command until it has an outcome. It retries only if the previous attempt can never take effect.
func (l *Log) replicate(ctx context.Context, cmd []byte) (catalog.Result, error) {
	for {
		to, err := l.awaitLeader(ctx)
		if err != nil {
			return catalog.Result{}, err
		}
		out, retry := l.attempt(ctx, to, cmd)
		if retry == nil {
			return out.res, out.err
		}
		if !l.backoff(ctx) {
			return catalog.Result{}, errNotStarted(retry)
		}
	}
}

// attempt sends a command to one leader and waits for its outcome from the local state machine. A non-nil retry
// guarantees that the command has not been applied and never will be.
func (l *Log) attempt(ctx context.Context, to leadership, cmd []byte) (out outcome, retry error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t := newTag(to.term)
	seen := l.fsm.subscribe(t.id)
	defer l.fsm.unsubscribe(t.id)

	sent := make(chan error, 1)
	go func() { sent <- l.send(ctx, to, t, cmd) }()
	var lost error
	for {
		_, term, advanced := l.fsm.progress()
		select {
		case out := <-seen:
			return out.classify()
		default:
		}

		if term > to.term {
			return outcome{}, errors.New("the leader changed before it was written")
		}

		select {
		case out := <-seen:
			return out.classify()
		case <-advanced:
		case err := <-sent:
			if sent = nil; isNotStarted(err) {
				return outcome{}, err
			}
			lost = err
		case <-ctx.Done():
			return outcome{err: errOutcomeUnknown(cmp.Or(lost, ctx.Err()))}, nil
		case <-l.done:
			return outcome{err: errOutcomeUnknown(l.Err())}, nil
		}
	}
}

func (l *Log) send(ctx context.Context, to leadership, t proposalTag, cmd []byte) error {
	if to.id == l.conf.NodeID {
		return l.appendLocal(ctx, t.append(nil), cmd).replicationError()
	}
	_, err := l.conf.Forward(ctx, to.id, kindPropose, append(t.append(make([]byte, 0, tagBytes+len(cmd))), cmd...))
	return err
}

// servePropose appends a forwarded command if this node leads the term in its tag.
func (l *Log) servePropose(ctx context.Context, body []byte) error {
	if len(body) <= tagBytes {
		return errs.New(errs.Invalid, "bad-request", "truncated proposal of length %d", len(body))
	}
	t, ok := readTag(body[:tagBytes])
	if !ok {
		return errs.New(errs.Invalid, "bad-request", "a proposal of version %d, this node reads %d",
			body[0], tagVersion).WithHint("upgrade this node")
	}
	if !l.IsLeader() || l.raft.CurrentTerm() != t.term {
		return l.errNoLeader()
	}
	return l.appendLocal(ctx, body[:tagBytes:tagBytes], body[tagBytes:]).replicationError()
}

// classify returns either a final outcome or a reason to retry.
func (o outcome) classify() (outcome, error) {
	switch {
	case errors.Is(o.err, errWrongTerm):
		return outcome{}, o.err
	case errors.Is(o.err, errSkippedBySnapshot):
		return outcome{err: errOutcomeUnknown(o.err)}, nil
	}
	return o, nil
}

// replicationError returns o.err if it came from Raft, and nil for success or a refusal by the catalog.
func (o outcome) replicationError() error {
	if e := errs.As(o.err); e != nil && (isNotStarted(e) || e.Code == codeUnknown) {
		return e
	}
	return nil
}

// proposeError classifies a Raft error as not started or outcome unknown.
func (l *Log) proposeError(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return l.errNoLeader()
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return errNotStarted(err)
	}
	return errOutcomeUnknown(err)
}

// withDeadline applies Config.ApplyTimeout unless ctx has a deadline.
func (l *Log) withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, l.conf.ApplyTimeout)
}
