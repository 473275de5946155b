package consensus

import (
	"errors"
	"net"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

const (
	codeNoLeader = errcode.NoLeader
	codeBusy     = "busy"
	codeClosing  = "closing"
	codeUnknown  = errcode.OutcomeUnknown

	codeUpgradeIncomplete = "upgrade-incomplete"
)

// errWrongTerm is the outcome of an entry that was logged in a term other than its tag's.
var errWrongTerm = errors.New("the leader changed before it was written")

// errSkippedBySnapshot is the outcome of proposals that were pending when a snapshot was installed.
var errSkippedBySnapshot = errors.New("this node installed a snapshot in the meantime")

// isNotStarted reports whether err guarantees that the request had no effect.
func isNotStarted(err error) bool {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		return true
	}
	e := errs.As(err)
	return e != nil && (e.Code == codeNoLeader || e.Code == codeBusy || e.Code == codeClosing)
}

func errOutcomeUnknown(err error) error {
	return errs.New(errs.Unavailable, codeUnknown, "the catalog command may or may not take effect: %w", err).
		WithHint("check whether it did before retrying")
}

func errNotStarted(err error) error {
	return errs.New(errs.Unavailable, codeBusy, "the catalog command could not be started in time: %w", err).
		WithHint("try again")
}

func errClosing() error {
	return errs.New(errs.Unavailable, codeClosing, "this node is shutting down").
		WithHint("send it to another node, or here once it is back")
}

func errNoBarrier(err error) error {
	return errs.New(errs.Unavailable, "no-barrier", "the newest catalog state could not be confirmed: %w", err).
		WithHint("try again")
}

func errCompacted(index uint64) error {
	return errs.New(errs.Gone, "log-compacted", "catalog command %d is no longer in the log", index).
		WithHint("ship a snapshot and resume from its index")
}
