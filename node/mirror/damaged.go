package mirror

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// skipDamagedSegment suppresses err if the local copy of s is damaged or missing and the mirror has none. Retrying
// would not help, and other segments must proceed. The segment is logged, listed in Status and retried by every full
// pass.
func (e *executor) skipDamagedSegment(ctx context.Context, p *plan, s *schema.Segment, err error) error {
	if err = e.skipUnreachable(ctx, p, s.Delivery, err); err == nil || ctx.Err() != nil ||
		!e.uploader.isLocalDamage(s, err) {
		return err
	}
	if !loss.HasLiveRows(s) {
		return nil // no query needs it, and no load could bring it back
	}

	e.log.Error("a segment has no intact copy and is not mirrored",
		"segment", s.ID.String(), "delivery", s.Delivery.String(), "error", err)
	p.mu.Lock()
	defer p.mu.Unlock()
	isSame := func(other *schema.Segment) bool { return other.ID == s.ID }
	if !slices.ContainsFunc(p.damaged, isSame) { // its eviction may have failed
		p.damaged = append(p.damaged, s)
	}
	return nil
}

// hasNoSource reports whether a failure is one that skipDamagedSegment suppresses.
func (e *executor) hasNoSource(s *schema.Segment, err error) bool {
	return hasCode(err, codeUnreachable) || e.uploader.isLocalDamage(s, err)
}

// isLocalDamage reports whether a failure was caused by a corrupt or missing local file.
func (u *uploader) isLocalDamage(s *schema.Segment, cause error) bool {
	if !errs.Is(cause, errs.Corrupt) && !errors.Is(cause, fs.ErrNotExist) {
		return false
	}
	f, err := u.source.OpenRaw(s)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	defer f.Close()
	h := sha256.New()
	n, err := io.Copy(h, f)
	return err == nil && (n != s.Bytes || schema.Digest(h.Sum(nil)) != s.SHA256)
}

// skipUnreachable suppresses err and schedules a retry if only unreachable members may have the file. Other loads must
// not wait for a node that may never return.
func (e *executor) skipUnreachable(ctx context.Context, p *plan, delivery schema.ID, err error) error {
	if ctx.Err() != nil || !hasCode(err, codeUnreachable) {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.unreachable) == 0 {
		e.log.Warn("some files are not mirrored until their nodes are back",
			"delivery", delivery.String(), "error", err)
	}
	p.unreachable = append(p.unreachable, delivery)
	return nil
}

// skipLostFile suppresses err for a side file that no member has. A restore does without it.
func (e *executor) skipLostFile(ctx context.Context, p *plan, f fileStep, err error) error {
	if err = e.skipUnreachable(ctx, p, f.delivery.ID, err); err == nil || ctx.Err() != nil {
		return err
	}
	if !hasCode(err, codeNoSource) && (e.peers != nil || !e.uploader.lacksFile(f)) {
		return err
	}

	if f.delivery.Removed == 0 {
		e.log.Warn("a side file has no intact copy and is not mirrored",
			"delivery", f.delivery.ID.String(), "file", f.file.Name, "error", err)
	}
	return nil
}

func (u *uploader) lacksFile(f fileStep) bool {
	body, err := u.source.OpenRawFile(f.delivery.Table, f.delivery.ID, f.file.Name)
	if err == nil {
		body.Close()
	}
	return f.file.Name != sumsFile && errors.Is(err, fs.ErrNotExist)
}

// recordSkipped updates the lists of files that are not mirrored. They outlast passes that compare other deliveries.
func (m *Mirror) recordSkipped(p *plan, compared []*catalog.Delivery, full bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	since := maps.Clone(m.unreachable)
	if full {
		m.damaged, compared = nil, nil
		clear(m.unreachable)
	}
	for _, d := range compared {
		m.damaged = slices.DeleteFunc(m.damaged, func(s *schema.Segment) bool { return s.Delivery == d.ID })
		delete(m.unreachable, d.ID)
	}

	m.damaged = append(m.damaged, p.damaged...)
	for _, id := range p.unreachable {
		m.unreachable[id] = cmp.Or(since[id], time.Now())
	}
	if len(p.unreachable) > 0 && time.Now().After(m.retryUnreachable) {
		m.retryUnreachable = time.Now().Add(m.cfg.MaxBackoff)
	}
}

// distrustLost makes a pass read the objects of lost segments before it counts them, since a listing shows only sizes.
func (m *Mirror) distrustLost(view *catalog.Snapshot) {
	for _, s := range loss.Recorded(view) {
		for _, key := range m.inventory.completeCopies(s) {
			m.inventory.invalidate(key)
		}
	}
}

// recordTimeout keeps a catalog without a quorum from holding up the passes. The next one tries again.
const recordTimeout = 5 * time.Second

// recordLosses brings the catalog's records of lost segments up to date.
func (m *Mirror) recordLosses(ctx context.Context) {
	if m.cfg.Record == nil {
		return
	}

	var err error
	isHealed := func(s *schema.Segment) bool { return len(m.inventory.completeCopies(s)) > 0 }
	if cmd := loss.Update(m.cfg.Catalog.Snapshot(), m.damaged, isHealed); cmd != nil { // only Run changes m.damaged
		proposing, cancel := context.WithTimeout(ctx, recordTimeout)
		defer cancel()
		err = m.cfg.Record(proposing, cmd)
	}
	m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "losses", err)
}
