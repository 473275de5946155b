package consensus

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/hashicorp/raft"
)

// NoSync disables fsync on the store passed to Config.WrapStore. Simulated clusters never lose power.
func NoSync(s raft.LogStore) raft.LogStore {
	s.(*hookedStore).log.disk.DisableSync()
	return s
}

// Corrupt makes one node's catalog diverge without changing its index.
func Corrupt(l *Log) {
	l.fsm.mu.Lock()
	defer l.fsm.mu.Unlock()
	other, index := catalog.New(), l.Snapshot().Index()
	for i := range index {
		_, _ = other.Apply(catalog.Encode(&catalog.PutMember{Member: catalog.Member{ID: "wrong", Role: fmt.Sprint(i)}}))
	}
	l.fsm.catalog = other
}

// MarkLevel makes a node store and send a format level, as a later release would.
func MarkLevel(l *Log, level catalog.Level) error { return l.identity.markLevel(level) }

// MarkedLevel returns the level of a node's directory.
func MarkedLevel(l *Log) catalog.Level { return l.identity.markedLevel() }

// Append logs bytes on the leader without any check, and returns the catalog's error.
func Append(ctx context.Context, l *Log, cmd []byte) error { return l.appendLocal(ctx, nil, cmd).err }

// StallApplying makes a node stop after the next entry that it applies, until resume is called.
func StallApplying(l *Log) (resume func()) {
	l.fsm.mu.Lock()
	return l.fsm.mu.Unlock
}
