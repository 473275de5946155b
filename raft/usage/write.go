package usage

import (
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/groupcommit"
	"github.com/assaydb/assay/storage/loop"
)

const (
	flushEvery = time.Second // for counts that nobody waits for
	maxExpired = 4096        // rows that one command deletes
)

func (l *Ledger) runTimer(ctx context.Context) {
	for loop.Sleep(ctx, flushEvery) {
		l.commits.Flush()
	}
}

// batch is the changes of one commit. It implements groupcommit.Batch.
type batch struct {
	ledger  *Ledger
	node    string
	nonce   string
	changes map[Key]Counts
	expired []catalog.Record
	merges  []Key
	written chan struct{}
}

func (l *Ledger) nextBatch() groupcommit.Batch {
	oldest := DayOf(l.safeNow().AddDate(0, 0, -keptDays))
	changes, written := l.takePending(oldest)
	if len(changes) == 0 {
		close(written)
		return nil
	}

	b := &batch{ledger: l, node: l.node, nonce: rand.Text(), changes: changes, written: written}
	if l.swept != oldest {
		b.expired = l.rowsBefore(oldest)
	}
	if len(b.expired) < maxExpired {
		l.swept = oldest
	}

	if today := DayOf(l.safeNow()); l.merged != today && time.Now().After(l.mergeAt) {
		var complete bool
		b.merges, complete = l.rowsToMerge(oldest, today, changes)
		if complete {
			l.merged = today
		}
	}
	return b
}

func (b *batch) AppendTo(cmd *catalog.WriteRecords, snap *catalog.Snapshot, first bool) error {
	name, records := headPrefix+b.node, snap.Records(RecordKind)
	head, _ := records.Get(name)
	commands := commandsOf(head)
	if first {
		commands++
	}
	cmd.Expect = append(cmd.Expect, record(name, head))
	cmd.Put = append(cmd.Put, record(name, fmt.Sprint(commands, " ", b.nonce)))

	cmd.Put = append(cmd.Put, b.expired...)
	b.appendMerges(cmd, records)
	for key, change := range b.changes {
		row := key.recordName(b.node)
		body, _ := records.Get(row)
		before, err := decodeRow(row, body)
		if err != nil {
			continue // overwriting it would renew the budget, and failing would stop the other users of the command
		}
		cmd.Put = append(cmd.Put, record(row, Row{key, before.Plus(change)}.encode()))
	}
	return nil
}

func (b *batch) IsIn(snap *catalog.Snapshot) bool {
	head, _ := snap.Records(RecordKind).Get(headPrefix + b.node)
	return strings.HasSuffix(head, b.nonce)
}

func (b *batch) Attempted(err error) {
	if err == nil {
		close(b.written)
	} else if len(b.merges) > 0 { // reservations wait for this batch, so it must not collide again
		b.merges = nil
		b.ledger.merged = ""
		b.ledger.mergeAt = time.Now().Add(mathrand.N(maxMergePause))
	}
}

// rowsBefore returns deletions of old rows. It spares those of other members, in case this node's clock is wrong.
func (l *Ledger) rowsBefore(oldest string) (expired []catalog.Record) {
	snap := l.catalog.Snapshot()
	for name := range snap.Records(RecordKind).Prefix(rowPrefix) {
		day, node, ok := parseName(name)
		if !ok || day >= oldest {
			continue
		}
		if _, member := snap.Member(node); node == l.node || !member {
			expired = append(expired, record(name, ""))
		}
		if len(expired) == maxExpired {
			break
		}
	}
	return expired
}
