package audit

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
)

// How much of a chain the catalog may hold, in units of Config.FileBytes.
const (
	keptWithoutMirror = 32  // older entries are discarded
	maxBacklog        = 128 // nothing more is written

	// Every node holds all chains, so an outage of the mirror must not add 128 files for each of 100 nodes. Once all
	// have maxClusterBacklog together, which lasts a week at 100,000 queries a day, each has room only for minBacklog.
	maxClusterBacklog = 1024
	minBacklog        = maxSpanFiles + 2 // more than can wait for a span to end
)

const (
	sealEvery   = 2 * time.Second
	sealTimeout = time.Minute
)

func (l *Log) backlogged() bool { return l.fill(chainOf(l.cfg.Catalog.Snapshot(), l.cfg.Node)) >= 1 }

// fill returns the share of its room in the catalog that a chain takes.
func (l *Log) fill(c chain) float64 {
	inFiles := func(c chain) float64 { return float64(c.unsealedBytes()) / float64(l.cfg.FileBytes) }
	own := inFiles(c)
	if l.cfg.Mirror == nil || own < minBacklog {
		return own / maxBacklog
	}

	var total float64
	for name := range c.records.Prefix("head/") {
		total += inFiles(chain{strings.TrimPrefix(name, "head/"), c.records})
	}
	return max(own/maxBacklog, total/maxClusterBacklog)
}

// Backlog returns how many of this node's entries await their commit, and the share of its room in the catalog that
// committed entries take until they are sealed. At 1, nothing more is written.
func (l *Log) Backlog() (queued int, fill float64) {
	if l == nil {
		return 0, 0
	}
	return l.queue.len(), l.fill(chainOf(l.cfg.Catalog.Snapshot(), l.cfg.Node))
}

func (l *Log) runSealer(ctx context.Context) {
	moved, failing := l.cfg.Restored == nil || l.cfg.Mirror == nil, false
	for tick := time.Tick(sealEvery); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}

		var err error
		if !moved {
			err = l.moveRestored(ctx)
			moved = err == nil
		}
		if l.cfg.IsLeader != nil && l.cfg.IsLeader() {
			err = errors.Join(err, l.seal(ctx))
		}
		l.cfg.Failures.Report(ctx, loop.AuditArchive, err)
		if err != nil && !failing && ctx.Err() == nil {
			l.cfg.Logger.Warn("old audit entries cannot be moved to the mirror; retrying", "error", err)
		}
		failing = err != nil
	}
}

// seal moves the old entries of every node out of the catalog.
func (l *Log) seal(ctx context.Context) (failed error) {
	keep := l.cfg.FileBytes
	if l.cfg.Mirror == nil {
		keep *= keptWithoutMirror
	}

	for _, c := range chainsOf(l.cfg.Catalog.Snapshot()) {
		for ; c.hasFileToSeal(keep, l.cfg.FileBytes); c = chainOf(l.cfg.Catalog.Snapshot(), c.node) {
			if err := l.sealFile(ctx, c); err != nil {
				failed = errors.Join(failed, err)
				break
			}
		}
	}
	return failed
}

// hasFileToSeal reports whether a chain has at least keep bytes in the catalog, of which a file's worth precede the
// span that is still being written.
func (c chain) hasFileToSeal(keep, fileBytes int64) bool {
	head, _ := c.head()
	unsealed := c.unsealedBytes()
	return unsealed >= keep && unsealed-head.SpanBytes >= fileBytes
}

// sealFile seals the oldest entries. Where a file ends depends only on the chain, so a retry or a second leader writes
// the same file again.
func (l *Log) sealFile(ctx context.Context, c chain) error {
	ctx, cancel := context.WithTimeout(ctx, sealTimeout)
	defer cancel()

	end, stored := c.sealed()
	cmd := &catalog.WriteRecords{Expect: []catalog.Record{stored}}
	var lines bytes.Buffer
	var last Entry
	var intact bool
	for s := range c.spans {
		body := s.lines()
		lines.WriteString(body)
		for _, name := range s.names {
			cmd.Put = append(cmd.Put, record(name, ""))
		}
		if int64(lines.Len()) >= l.cfg.FileBytes {
			if last, intact = decode(body[lastLineStart(body):]); intact {
				break
			}
		}
	}
	head, _ := c.head()
	endsInOpenSpan := head.SpanBytes > 0 && last.Seq == head.Seq
	if !intact || endsInOpenSpan {
		return errBroken(c.node, "entries after %d are missing or damaged", end.Seq)
	}

	end.Seq, end.Hash, end.Bytes = last.Seq, last.Hash, end.Bytes+int64(lines.Len())
	if l.cfg.Mirror == nil {
		end.Dropped = end.Seq
		l.cfg.Logger.Warn("discarding old audit entries; set --mirror to keep them", "of", c.node, "through", end.Seq)
	} else if err := l.upload(ctx, c.fileKey(end), lines.Bytes()); err != nil {
		return err
	}

	end.Commands++
	cmd.Put = append(cmd.Put, record(stored.Name, marshal(end)))
	_, err := l.cfg.Catalog.Propose(ctx, cmd)
	return err
}

func lastLineStart(lines string) int { return strings.LastIndexByte(lines[:len(lines)-1], '\n') + 1 }

func (l *Log) upload(ctx context.Context, key string, lines []byte) error {
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	_, err := w.Write(lines)
	if err = errors.Join(err, w.Close(), l.claim(ctx)); err != nil {
		return err
	}
	return l.cfg.Mirror.Put(ctx, key, bytes.NewReader(file.Bytes()))
}

func (l *Log) claim(ctx context.Context) error {
	if l.cfg.Claim == nil {
		return nil
	}
	return l.cfg.Claim(ctx)
}

// HasFiles reports whether a store holds sealed entries.
func HasFiles(ctx context.Context, s object.Store) (bool, error) {
	page, err := s.List(ctx, filePrefix, "")
	return len(page.Items) > 0 || page.Next != "", err
}

// Copy copies the sealed files that the target lacks. A restored node needs them if it is given a new mirror.
func Copy(ctx context.Context, from, to object.Store) error {
	return object.Each(ctx, from, filePrefix, func(file object.Info) error {
		if present, err := to.Head(ctx, file.Key); err == nil && present.Bytes == file.Bytes {
			return nil
		}

		r, err := from.Get(ctx, file.Key)
		if err != nil {
			return fmt.Errorf("copy the audit log: %w", err)
		}
		defer r.Close()
		return to.Upload(ctx, file.Key, r)
	})
}

func (l *Log) moveRestored(ctx context.Context) error {
	if err := l.claim(ctx); err != nil {
		return err
	}
	if err := Copy(ctx, l.cfg.Restored, l.cfg.Mirror); err != nil {
		return err
	}
	return object.Each(ctx, l.cfg.Restored, filePrefix, func(file object.Info) error {
		return l.cfg.Restored.Delete(ctx, file.Key)
	})
}
