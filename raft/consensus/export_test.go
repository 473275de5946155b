package consensus

import (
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
