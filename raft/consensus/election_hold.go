package consensus

import (
	"context"
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/logstore"
	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// electionHold stops a blank node from starting elections until it has applied the entry that admitted it.
//
// Such a node replays the log from the start, including obsolete configurations. Say n1 was the sole voter at entry 1,
// is wiped, and rejoins at entry 900. If it were cut off while replaying that first configuration, it would elect
// itself and acknowledge commands that the others never see. The hold lasts until entry 900.
type electionHold struct {
	disk  *logstore.Store
	until atomic.Uint64 // Raft index; 0 if not known yet
}

// electionHoldKey stores electionHold.until, so that the hold survives a restart.
var electionHoldKey = []byte("assay-quiet-until")

// never is an effectively infinite timeout that can be doubled without overflow.
const never = 100 * 365 * 24 * time.Hour

// load reads the hold and reports whether it applies to a node whose log and snapshots end at last.
func (h *electionHold) load(last uint64, clustered bool) (bool, error) {
	until, err := h.disk.GetUint64(electionHoldKey)
	if errors.Is(err, logstore.ErrNotFound) {
		return last == 0 && clustered, nil // it has yet to join
	}
	h.until.Store(until)
	return last < until, err
}

// impose sets the hold of a newly admitted node to the cluster's current index. It must run before any entry arrives.
func (h *electionHold) impose(ctx context.Context, send RequestFunc) error {
	response, err := send(ctx, kindBarrier, nil)
	if err != nil {
		return errNoBarrier(err) // always retryable: the member may not know of this node yet
	}
	if len(response) != 8 {
		return errs.New(errs.Internal, "bad-answer", "the cluster sent a barrier response of length %d", len(response))
	}

	until := binary.BigEndian.Uint64(response)
	if err := h.disk.SetUint64(electionHoldKey, until); err != nil {
		return err
	}
	h.until.Store(until)
	return nil
}

// releaseElectionHold waits until the node has caught up, then restores its election timeouts.
func (l *Log) releaseElectionHold(defaults *raft.Config) {
	for {
		at, _, advanced := l.fsm.progress()
		if until := l.hold.until.Load(); until > 0 && at >= until {
			break
		}
		select {
		case <-advanced:
		case <-l.done:
			return
		}
	}

	if err := allowElections(l.raft, defaults); err != nil {
		l.conf.Logger.Error("BUG: this node cannot take part in elections", "error", err)
	}
}

func allowElections(r *raft.Raft, defaults *raft.Config) error {
	c := r.ReloadableConfig()
	c.HeartbeatTimeout, c.ElectionTimeout = defaults.HeartbeatTimeout, defaults.ElectionTimeout
	return r.ReloadConfig(c)
}
