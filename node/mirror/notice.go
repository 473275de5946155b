package mirror

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
)

// A notice names a delivery that was acknowledged before the mirrored log had it, so that a restore can ask for the
// file again. The loading node writes it: that costs one request, whatever the log's backlog, and needs no leader.
const noticeKeyFormat = noticesPrefix + "%020d-%020d.json" // epoch, index

// These hold for one node, whatever the cluster. A sweep finds only a minute's loads, and deletes them in batches.
const (
	noticeTimeout = 5 * time.Second // the longest that a failing store delays a load
	noticeBacklog = 64              // writes that may be in flight while the store fails
	noticeSweep   = time.Minute     // least interval between listings
)

// notices writes and removes the notices of a Mirror, which embeds it.
type notices struct {
	mirror   *Mirror
	failing  atomic.Bool // the last write failed or was late
	inFlight atomic.Int64
	swept    time.Time // accessed only by runLogUpkeep
}

// Announce writes a notice of a committed delivery. Loads must outlast a store's outage, so a failure is only logged.
// Later loads still write their notices, but wait for them only after one has succeeded again.
func (n *notices) Announce(ctx context.Context, d *catalog.Delivery) {
	failing := n.failing.Load()
	if d.Added <= n.mirror.Status().Index || failing && n.inFlight.Load() >= noticeBacklog {
		return
	}

	write, done := context.WithTimeout(context.WithoutCancel(ctx), noticeTimeout)
	n.inFlight.Add(1)
	go func() { // a hung file system ignores the context
		defer done()
		defer n.inFlight.Add(-1)
		n.record(d, cmp.Or(n.put(write, d), write.Err()))
	}()
	if failing {
		return
	}

	select {
	case <-ctx.Done():
	case <-write.Done():
		if errors.Is(write.Err(), context.DeadlineExceeded) {
			n.record(d, write.Err())
		}
	}
}

func (n *notices) record(d *catalog.Delivery, err error) {
	if wasFailing := n.failing.Swap(err != nil); err != nil && !wasFailing {
		n.mirror.log.Warn("cannot announce loads to the mirror; a restore could not list them until it catches up",
			"catalog_index", d.Added, "error", err)
	}
}

func (n *notices) put(ctx context.Context, d *catalog.Delivery) error {
	m := n.mirror
	if err := m.Claim(ctx); err != nil {
		return err
	}

	view := m.cfg.Catalog.Snapshot()
	table, ok := view.TableByID(d.Table)
	if !ok {
		return nil // dropped meanwhile
	}
	text, err := json.Marshal(loss.NewDelivery(table, d, loss.Withdrawn))
	if err != nil {
		return err
	}
	return m.cfg.Objects.Put(ctx, fmt.Sprintf(noticeKeyFormat, view.Epoch(), d.Added), bytes.NewReader(text))
}

// listNotices divides the keys of notices into those that a log up to epoch and index covers, and those beyond it.
func listNotices(ctx context.Context, s object.Store, epoch, index uint64) (covered, beyond []string, err error) {
	last := fmt.Sprintf(noticeKeyFormat, epoch, index)
	err = object.Each(ctx, s, noticesPrefix, func(i object.Info) error {
		if i.Key <= last {
			covered = append(covered, i.Key)
		} else {
			beyond = append(beyond, i.Key)
		}
		return nil
	})
	return covered, beyond, err
}

// sweep deletes the notices that the shipped log has made obsolete. What fails waits for the next sweep.
func (n *notices) sweep(ctx context.Context, epoch uint64) {
	m := n.mirror
	if time.Since(n.swept) < noticeSweep {
		return
	}
	n.swept = time.Now()

	covered, _, err := listNotices(ctx, m.cfg.Objects, epoch, m.tail())
	if err == nil {
		_, err = m.deleteFenced(ctx, covered)
	}
	m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "notices", err)
	if err != nil && ctx.Err() == nil {
		m.log.Warn("cannot delete obsolete notices from the mirror", "error", err)
	}
}

// readNotices returns the acknowledged deliveries that the restored log does not reach.
func (r *restorer) readNotices(ctx context.Context) (lost []loss.Delivery, err error) {
	_, beyond, err := listNotices(ctx, r.cfg.Objects, r.machine.Snapshot().Epoch(), r.out.Index)
	if err != nil {
		return nil, err
	}

	for _, key := range beyond {
		text, err := readObject(ctx, r.cfg.Objects, key)
		if err != nil && !errs.Is(err, errs.NotFound) {
			return nil, err
		}

		var d loss.Delivery
		if err := json.Unmarshal(text, &d); err != nil {
			r.cfg.Logger.Warn("a lost load cannot be listed, because its notice is unreadable", "object", key)
		} else if d.Index > r.out.Index {
			lost = append(lost, d)
		}
	}
	return lost, nil
}
