package usage

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

const (
	flushEvery = time.Second // for counts that nobody waits for
	retryAfter = 50 * time.Millisecond
	maxExpired = 4096 // rows that one command deletes
)

func (l *Ledger) runWriter(ctx context.Context) {
	tick := time.Tick(flushEvery)
	swept := "" // there are no rows before this day
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		case <-l.wake:
		}

		oldest := DayOf(time.Now().AddDate(0, 0, -keptDays))
		changes, written := l.takePending(oldest)
		if len(changes) > 0 {
			var expired []catalog.Record
			if swept != oldest {
				expired = l.rowsBefore(oldest)
			}
			if len(expired) < maxExpired {
				swept = oldest
			}
			if !l.commit(ctx, changes, expired) {
				return
			}
		}
		close(written)
	}
}

// commit applies changes exactly once, retrying until ctx is done. A proposal that reported an error may still be
// applied, so each one expects the old head, and finding the new head counts as success.
func (l *Ledger) commit(ctx context.Context, changes map[Key]Counts, expired []catalog.Record) bool {
	defer l.failures.Report(ctx, loop.Usage, nil)
	name, proposed, nonce := headPrefix+l.node, "", rand.Text()
	for attempt := 1; ; attempt++ {
		records := l.catalog.Snapshot().Records(RecordKind)
		head, ok := records.Get(name)
		if ok && head == proposed {
			return true
		}

		proposed = fmt.Sprint(commandsOf(head)+1, " ", nonce)
		cmd := &catalog.WriteRecords{
			Expect: []catalog.Record{record(name, head)},
			Put:    append([]catalog.Record{record(name, proposed)}, expired...),
		}
		for key, change := range changes {
			row := key.recordName(l.node)
			body, _ := records.Get(row)
			cmd.Put = append(cmd.Put, record(row, Row{key, decodeRow(body).Plus(change)}.encode()))
		}
		_, err := l.catalog.Propose(ctx, cmd)
		if err == nil {
			return true
		}

		l.failures.Report(ctx, loop.Usage, err)
		if !loop.Sleep(ctx, retryAfter*time.Duration(min(attempt, 10))) {
			return false
		}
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
