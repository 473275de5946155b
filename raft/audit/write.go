package audit

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

const (
	flushEvery  = 250 * time.Millisecond // for entries that nobody waits for
	retryAfter  = 50 * time.Millisecond
	recordBytes = 64 << 10 // a larger group is split into several records
)

func (l *Log) runWriter(ctx context.Context) {
	flush, summary := time.Tick(flushEvery), time.Tick(repeatWindow)
	for {
		select {
		case <-ctx.Done():
			return
		case <-summary:
			l.summarize()
		case <-flush:
		case <-l.queue.wake:
		}

		for _, g := range l.queue.take() {
			if !l.commit(ctx, g.entries) {
				return
			}
			l.queue.finish()
		}
	}
}

// commit appends entries exactly once, retrying until ctx is done. A proposal that reported an error may still be
// applied, so each one expects the old head, and finding the new head counts as success.
func (l *Log) commit(ctx context.Context, entries []Entry) bool {
	defer l.cfg.Failures.Report(ctx, loop.Audit, nil)
	var proposed position
	for attempt := 1; ; attempt++ {
		c := chainOf(l.cfg.Catalog.Snapshot(), l.cfg.Node)
		if head, _ := c.head(); proposed.Seq > 0 && head.Hash == proposed.Hash {
			return true
		}

		var err error
		if l.backlogged() {
			err = l.errUnavailable()
		} else {
			var cmd *catalog.WriteRecords
			cmd, proposed = c.extend(entries)
			if _, err = l.cfg.Catalog.Propose(ctx, cmd); err == nil {
				return true
			}
		}
		l.cfg.Failures.Report(ctx, loop.Audit, err)
		if attempt == 2 {
			l.cfg.Logger.Warn("the audit log cannot be written; retrying", "error", err)
		}

		if !loop.Sleep(ctx, retryAfter*time.Duration(min(attempt, 10))) {
			return false
		}
	}
}

// extend returns the command that appends entries, and the resulting head.
func (c chain) extend(entries []Entry) (*catalog.WriteRecords, position) {
	head, stored := c.head()
	cmd := &catalog.WriteRecords{Expect: []catalog.Record{stored}}

	for len(entries) > 0 {
		name := fmt.Sprintf("%s%016d", c.entryPrefix(), head.Seq+1)
		var lines strings.Builder
		for ; len(entries) > 0 && lines.Len() < recordBytes; entries = entries[1:] {
			e := entries[0]
			e.Node, e.Seq, e.Prev = c.node, head.Seq+1, head.Hash
			if head.Latest.After(e.Time) {
				e.Latest = head.Latest
			} else {
				head.Latest = e.Time
			}

			line, hash := e.encode()
			lines.WriteString(line)
			appendLoggedRule(cmd, &e)
			head.Seq, head.Hash, head.Bytes = e.Seq, hash, head.Bytes+int64(len(line))
		}
		cmd.Put = append(cmd.Put, record(name, lines.String()))
	}

	head.Commands++
	cmd.Put = append(cmd.Put, record(stored.Name, marshal(head)))
	return cmd, head
}
