package consensus

import (
	"io"
	"strconv"

	"github.com/hashicorp/raft"
)

// clusterTransport wraps Raft's network transport to work around hashicorp/raft's handling of snapshots (this file),
// replication backoff (heartbeatTracker) and commit propagation (commitNotifier).
type clusterTransport struct {
	*raft.NetworkTransport
	log      *Log
	incoming chan raft.RPC
	notifier commitNotifier
}

func newClusterTransport(t *raft.NetworkTransport, l *Log) *clusterTransport {
	i := &clusterTransport{NetworkTransport: t, log: l, incoming: make(chan raft.RPC)}
	go i.filterIncoming()
	return i
}

// Close shuts the transport down. The Log's context must already be canceled.
func (t *clusterTransport) Close() error {
	err := t.NetworkTransport.Close()
	t.notifier.close()
	return err
}

// Consumer returns the filtered incoming RPCs.
func (t *clusterTransport) Consumer() <-chan raft.RPC { return t.incoming }

func (t *clusterTransport) filterIncoming() {
	for {
		select {
		case rpc := <-t.NetworkTransport.Consumer():
			if r, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok && t.ackStaleSnapshot(r, rpc) {
				continue
			}
			if r, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && t.skipCompacted(r, rpc) {
				continue
			}
			if r, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
				t.fixPrevTerm(r)
			}
			select {
			case t.incoming <- rpc:
			case <-t.log.done:
				return
			}
		case <-t.log.done:
			return
		}
	}
}

// ackStaleSnapshot acknowledges a snapshot that is already applied, and reports whether it did. One arrives when the
// response to an earlier attempt was lost. Raft would roll back to it and delete entries that this node has
// acknowledged.
func (t *clusterTransport) ackStaleSnapshot(r *raft.InstallSnapshotRequest, rpc raft.RPC) bool {
	local := t.log.streams.raft.Load()
	if local == nil {
		return false
	}

	term := local.CurrentTerm()
	if r.Term < term || r.LastLogIndex > local.AppliedIndex() {
		t.log.snaps.installing.Store(r.LastLogIndex)
		return false
	}

	_, err := io.Copy(io.Discard, rpc.Reader)
	rpc.Respond(&raft.InstallSnapshotResponse{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
		Term:      term,
		Success:   err == nil,
	}, err)
	return true
}

// skipCompacted strips the entries that this node has applied and compacted away. Raft cannot match them and would ask
// for older ones, get a snapshot, and loop. If no entries remain, it responds itself and returns true.
func (t *clusterTransport) skipCompacted(r *raft.AppendEntriesRequest, rpc raft.RPC) bool {
	local := t.log.streams.raft.Load()
	if local == nil || r.Term < local.CurrentTerm() {
		return false
	}

	oldest, err := t.oldestEntry()
	if err != nil || r.PrevLogEntry >= oldest.index || oldest.index > local.AppliedIndex() {
		return false
	}

	n := 0
	for n < len(r.Entries) && r.Entries[n].Index <= oldest.index {
		n++
	}

	if n < len(r.Entries) {
		r.PrevLogEntry, r.PrevLogTerm, r.Entries = oldest.index, oldest.term, r.Entries[n:]
		return false
	}

	rpc.Respond(&raft.AppendEntriesResponse{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
		Term:      local.CurrentTerm(),
		LastLog:   local.LastIndex(),
		Success:   true,
	}, nil)
	return true
}

// fixPrevTerm handles an installed snapshot that replaced an uncommitted last entry with the same index but another
// term. Raft still caches the old term and would reject all further entries until restarted.
func (t *clusterTransport) fixPrevTerm(r *raft.AppendEntriesRequest) {
	local, last := t.log.streams.raft.Load(), t.log.snaps.installed.Load()
	if local == nil || last == nil || r.PrevLogEntry != last.index || r.PrevLogTerm != last.term ||
		local.LastIndex() != last.index {
		return
	}
	stats := local.Stats() // covers the log only, whereas LastIndex includes the snapshot
	term, err := strconv.ParseUint(stats["last_log_term"], 10, 64)
	if err == nil && stats["last_log_index"] == strconv.FormatUint(last.index, 10) {
		r.PrevLogTerm = term
	}
}

// oldestEntry returns the first log entry or, if the log is empty, the last entry of the installed snapshot.
func (t *clusterTransport) oldestEntry() (logPosition, error) {
	first, err := t.log.disk.FirstIndex()
	if err != nil {
		return logPosition{}, err
	}
	if first == 0 {
		if h := t.log.snaps.installed.Load(); h != nil {
			return *h, nil
		}
		return logPosition{}, nil
	}

	var e raft.Log
	err = t.log.disk.GetLog(first, &e)
	return logPosition{first, e.Term}, err
}
