package consensus

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/hashicorp/raft"
)

// hookedStore intercepts Raft's log writes. It tracks unapplied commands for FullyApplied, runs Config.BeforeCommand,
// marks the directory with their format level, and keeps the log contiguous with an installed snapshot.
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
	var level catalog.Level
	for _, l := range logs {
		if isCommand(l) {
			newest = l.Index
			level = max(level, catalog.RequiredLevel(l.Data))
		}
	}
	if err := s.log.identity.markLevel(level); err != nil {
		return err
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

	if err := s.anchorBefore(logs[0].Index); err != nil {
		return err
	}
	if err := s.LogStore.StoreLogs(logs); err != nil {
		return err
	}
	s.log.limiter.observe(logs)
	if first := logs[0].Index; started.Load() >= first {
		if newest == 0 {
			newest = s.commandBefore(first)
		}
		started.Store(newest) // the previous tail was overwritten
	}
	return nil
}

// anchorBefore makes the log start at the installed snapshot's last entry if next follows it and the log does not have
// that entry. If the disk failed while Raft was truncating for the snapshot, the log would otherwise have a gap, or
// keep a deposed leader's entries and later replicate them as committed.
func (s *hookedStore) anchorBefore(next uint64) error {
	h := s.log.snaps.installed.Load()
	if h == nil || next != h.index+1 {
		return nil
	}

	var last raft.Log
	if s.GetLog(h.index, &last) == nil && last.Term == h.term {
		return nil
	}
	return s.log.disk.Anchor(h.index, h.term)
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
