package mirror

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/assaydb/assay/storage/errs"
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
	e.log.Error("a segment has no intact copy and is not mirrored",
		"segment", s.ID.String(), "delivery", s.Delivery.String(), "error", err)
	p.mu.Lock()
	defer p.mu.Unlock()
	if id := s.ID.String(); !slices.Contains(p.damaged, id) { // its eviction from live/ may already have failed
		p.damaged = append(p.damaged, id)
	}
	return nil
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

// skipLostFile is the counterpart of skipDamagedSegment for a side file that no member has.
func (e *executor) skipLostFile(ctx context.Context, p *plan, f fileStep, err error) error {
	if err = e.skipUnreachable(ctx, p, f.delivery.ID, err); ctx.Err() != nil || !hasCode(err, codeNoSource) {
		return err
	}
	e.log.Error("a file has no intact copy and is not mirrored",
		"delivery", f.delivery.ID.String(), "file", f.file.Name, "error", err)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.damaged = append(p.damaged, f.delivery.ID.String()+"/"+f.file.Name)
	return nil
}

func (m *Mirror) recordUnreachable(p *plan) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, id := range p.unreachable {
		m.unreachable[id] = true
	}
}
