package audit

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/groupcommit"
)

const (
	flushEvery  = 250 * time.Millisecond // for entries that nobody waits for
	recordBytes = 64 << 10               // a larger group is split into several records
)

func (l *Log) runTimers(ctx context.Context) {
	flush, summary := time.Tick(flushEvery), time.Tick(repeatWindow)
	for {
		select {
		case <-ctx.Done():
			return
		case <-summary:
			l.summarize()
		case <-flush:
		}
		l.commits.Flush()
	}
}

// batch is the oldest group on its way into the catalog. It implements groupcommit.Batch.
type batch struct {
	log      *Log
	entries  []Entry
	proposed position // the head after the latest attempt
	attempts int
}

func (l *Log) nextBatch() groupcommit.Batch {
	g, more := l.queue.take()
	if g == nil {
		return nil
	}
	if more {
		l.commits.Flush()
	}
	return &batch{log: l, entries: g.entries}
}

func (b *batch) AppendTo(cmd *catalog.WriteRecords, snap *catalog.Snapshot, first bool) error {
	c := chainOf(snap, b.log.cfg.Node)
	head, stored := c.head()
	if b.log.isFull(c, head) {
		return b.log.errUnavailable()
	}

	b.proposed = c.extend(cmd, head, b.entries)
	if first {
		b.proposed.Commands++
	}
	cmd.Expect = append(cmd.Expect, stored)
	cmd.Put = append(cmd.Put, record(stored.Name, marshal(b.proposed)))
	return nil
}

func (b *batch) IsIn(snap *catalog.Snapshot) bool {
	head, _ := chainOf(snap, b.log.cfg.Node).head()
	return b.proposed.Seq > 0 && head.Hash == b.proposed.Hash
}

func (b *batch) Attempted(err error) {
	b.attempts++
	if err == nil {
		b.log.queue.finish()
	} else if b.attempts == 2 {
		b.log.cfg.Logger.Warn("the audit log cannot be written; retrying", "error", err)
	}
}

// extend adds the records of entries that follow head to a command, and returns the new head.
func (c chain) extend(cmd *catalog.WriteRecords, head position, entries []Entry) position {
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
	return head
}
