package consensus

import "github.com/hashicorp/raft"

// hookedStore intercepts Raft's log writes. It tracks unapplied commands for FullyApplied, runs Config.BeforeCommand,
// and keeps the log contiguous with an installed snapshot.
type hookedStore struct {
	raft.LogStore
	log *Log
}

// StoreLog stores one entry.
func (s *hookedStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs runs the hook if there are commands among the entries, then stores them.
func (s *hookedStore) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return s.LogStore.StoreLogs(nil)
	}

	var newest uint64
	for _, l := range logs {
		if isCommand(l) {
			newest = l.Index
		}
	}

	started := &s.log.lastStarted
	if newest > 0 {
		started.Store(max(started.Load(), newest))
		if before := s.log.conf.BeforeCommand; before != nil {
			if err := before(); err != nil {
				return err
			}
		}
	}

	anchored, err := s.withAnchor(logs)
	if err != nil {
		return err
	}
	if err := s.LogStore.StoreLogs(anchored); err != nil {
		return err
	}
	if first := logs[0].Index; started.Load() >= first {
		if newest == 0 {
			newest = s.commandBefore(first)
		}
		started.Store(newest) // the previous tail was overwritten
	}
	return nil
}

// withAnchor prepends a no-op for the snapshot's last entry if the log does not reach it. Raft looks up an entry's
// predecessor in the log and keeps rejecting the entry if there is none.
func (s *hookedStore) withAnchor(logs []*raft.Log) ([]*raft.Log, error) {
	h := s.log.snaps.installed.Load()
	if h == nil || logs[0].Index != h.index+1 {
		return logs, nil
	}

	newest, err := s.LastIndex()
	if err != nil || newest >= h.index {
		return logs, err
	}
	if newest > 0 { // left over because the disk failed while Raft was truncating for the snapshot
		oldest, err := s.FirstIndex()
		if err != nil {
			return nil, err
		}
		if err := s.LogStore.DeleteRange(oldest, newest); err != nil {
			return nil, err
		}
	}
	return append([]*raft.Log{{Index: h.index, Term: h.term, Type: raft.LogNoop}}, logs...), nil
}

// isCommand reports whether l carries a catalog command, unlike the entry that opens a term.
func isCommand(l *raft.Log) bool { return l.Type == raft.LogCommand && len(l.Data) > 0 }

// DeleteRange deletes entries, but leaves a suffix for StoreLogs to replace atomically. To overwrite a conflicting tail
// Raft calls both in turn, and if only the second failed it would believe in entries that it no longer has.
func (s *hookedStore) DeleteRange(first, last uint64) error {
	oldest, err := s.FirstIndex()
	if err != nil {
		return err
	}

	newest, err := s.LastIndex()
	if err != nil || first > oldest && last >= newest {
		return err
	}

	wholeLog := first <= oldest && last >= newest
	if h := s.log.snaps.installed.Load(); wholeLog && h != nil && h.index < newest && h.index >= oldest {
		return s.log.disk.Anchor(h.index, h.term)
	}
	if err := s.LogStore.DeleteRange(first, last); err != nil {
		return err
	}
	if started := s.log.lastStarted.Load(); started >= first && started <= last {
		s.log.lastStarted.Store(0) // applied, or superseded by an installed snapshot
	}
	return nil
}

// commandBefore returns the last unapplied command before index, or 0.
func (s *hookedStore) commandBefore(index uint64) uint64 {
	applied, _, _ := s.log.fsm.progress()
	for i := index - 1; i > applied; i-- {
		var l raft.Log
		if s.GetLog(i, &l) != nil {
			return 0
		}
		if isCommand(&l) {
			return i
		}
	}
	return 0
}

// FullyApplied returns the local catalog index and whether it includes every command whose write has started. A command
// counts as started before Config.BeforeCommand runs.
func (l *Log) FullyApplied() (index uint64, settled bool) {
	started := l.lastStarted.Load()
	applied, _, _ := l.fsm.progress()
	return l.Snapshot().Index(), applied >= started
}
