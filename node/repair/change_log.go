package repair

import (
	"math/rand/v2"

	"github.com/assaydb/assay/storage/schema"
)

// change is a file's new state.
type change struct {
	key   schema.ID
	state state
}

// changeLog stores the recent changes of a replicaIndex, so that reports can be incremental.
type changeLog struct {
	cursor
	changes  []change // the newest, up to cursor.version
	changed  signal   // of a file or of the rule
	advanced signal   // of anything, even of the catalog index alone
}

// cursor is a position in a node's changeLog.
type cursor struct {
	incarnation uint64 // random per process, so a restart invalidates cursors
	version     uint64 // counts changes
	fingerprint uint64 // identifies the rule of the last reconciliation
	index       uint64 // catalog index of the last reconciliation
}

// precedes reports whether c is an earlier position than other in the same log.
func (c cursor) precedes(other cursor) bool {
	isEarlier := c.version < other.version || c.version == other.version && c.index < other.index
	return c.incarnation == other.incarnation && isEarlier
}

// maxChanges bounds the log. A peer that falls further behind gets a full report. With 7 million segments on
// 100 nodes, that is at most 140,000 replicas or 2.4 MB, and only a new rule changes so many at once.
const maxChanges = 1 << 16

func newChangeLog() changeLog { return changeLog{cursor: cursor{incarnation: rand.Uint64()}} }

func (n *changeLog) add(key schema.ID, s state) {
	if len(n.changes) == maxChanges {
		n.changes = append(n.changes[:0], n.changes[maxChanges/2:]...)
	}
	n.changes = append(n.changes, change{key, s})
	n.version++
	n.advanced.broadcast()
	n.changed.broadcast()
}

func (n *changeLog) setReconciled(fingerprint, index uint64) {
	if n.fingerprint != fingerprint {
		n.changed.broadcast()
	}
	if n.fingerprint != fingerprint || n.index != index {
		n.fingerprint, n.index = fingerprint, index
		n.advanced.broadcast()
	}
}

// since returns the changes after c, or false if the log does not cover them.
func (n *changeLog) since(c cursor) ([]change, bool) {
	if missed := n.version - c.version; c.incarnation == n.incarnation && missed <= uint64(len(n.changes)) {
		return n.changes[uint64(len(n.changes))-missed:], true
	}
	return nil, false
}

// report describes a node's replica index to a peer.
type report struct {
	cursor
	free             int64 // bytes, or -1 if unknown
	missing, surplus amount
	full             bool // changes lists the whole index rather than a delta
	changes          []change
}

// nextChange returns nil if there is news since a cursor, and otherwise a channel that is closed when there is. A new
// catalog index alone, as each user's query causes, is news only with followIndex.
func (b *replicaIndex) nextChange(since cursor, followIndex bool) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	news := &b.log.advanced
	if !followIndex {
		news = &b.log.changed
		since.index = b.log.index
	}
	if since != b.log.cursor {
		return nil
	}
	return news.wait()
}

// report returns the changes after a cursor.
func (b *replicaIndex) report(since cursor) (r report) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r = report{cursor: b.log.cursor, missing: b.totals[missing], surplus: b.totals[surplus]}
	missed, ok := b.log.since(since)
	if ok {
		r.changes = append(r.changes, missed...)
		return r
	}

	r.full = true
	for key, e := range b.entries {
		r.changes = append(r.changes, change{key, e.state})
	}
	return r
}
