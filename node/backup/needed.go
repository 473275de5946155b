package backup

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// writeNeeded lists the segments and deliveries whose files a catalog needs: 32 MB for two million.
func writeNeeded(w io.Writer, snap *catalog.Snapshot) error {
	out := bufio.NewWriterSize(w, 1<<16)
	_, err := out.WriteString(neededMagic)
	for s := range snap.AllSegments() {
		if err == nil && s.Location == "" {
			_, err = out.Write(s.ID[:])
		}
	}

	for d := range snap.AllDeliveries() {
		for _, id := range fileIDs(d) {
			if err == nil {
				_, err = out.Write(id[:])
			}
		}
	}
	for _, f := range loss.HeldFiles(snap) {
		if h, _ := snap.Held(f.Delivery); h.Delivery.HasQuestion() { // it has the columns that its table leaves out
			continue
		}
		id := f.Key() // an erasure may replace single files
		if err == nil {
			_, err = out.Write(id[:])
		}
	}
	return errors.Join(err, out.Flush())
}

// Needed returns the subset of ids (purged segments and deliveries) that a backup still references. The mirror calls it
// before deleting them.
func (b *Backups) Needed(ctx context.Context, ids map[schema.ID]bool) (map[schema.ID]bool, error) {
	needed := map[schema.ID]bool{}
	if len(ids) == 0 {
		return needed, nil
	}

	all, remnants, err := b.inventory(ctx)
	if err != nil {
		return nil, err
	}

	for _, m := range all {
		if err := b.markNeeded(ctx, m, ids, needed); err != nil {
			return nil, fmt.Errorf("read the segment list of backup %s: %w", m.Name, err)
		}
	}

	// A backup whose manifest is damaged or still to come keeps its files too, as far as its list can be read.
	for _, r := range remnants {
		err := b.markNeeded(ctx, &manifest{Backup: Backup{Name: r.Name}}, ids, needed)
		isDamaged := errs.Is(err, errs.NotFound) || errs.Is(err, errs.Corrupt) || errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !isDamaged {
			return nil, fmt.Errorf("read the segment list of backup %s: %w", r.Name, err)
		}
	}
	return needed, nil
}

func (b *Backups) markNeeded(ctx context.Context, m *manifest, ids, needed map[schema.ID]bool) error {
	body, err := b.cfg.Objects.Get(ctx, prefix+m.Name+neededFile)
	if err != nil {
		return err
	}
	defer body.Close()

	d := newDigest()
	r := bufio.NewReaderSize(io.TeeReader(body, d), 1<<16)
	head := make([]byte, len(neededMagic))
	if _, err := io.ReadFull(r, head); err != nil || string(head) != neededMagic {
		return errs.New(errs.Corrupt, "bad-backup", "the list is damaged or has an unknown version")
	}

	for {
		var id schema.ID
		_, err := io.ReadFull(r, id[:])
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		if ids[id] {
			needed[id] = true
		}
	}

	if d.sum() != m.NeededSum {
		return errs.New(errs.Corrupt, "bad-backup", "the list does not match its checksum")
	}
	return nil
}

// digest computes the SHA-256 and length of a stream.
type digest struct {
	hash.Hash
	n int64
}

func newDigest() *digest { return &digest{Hash: sha256.New()} }

// Write implements io.Writer.
func (d *digest) Write(p []byte) (int, error) {
	d.n += int64(len(p))
	return d.Hash.Write(p)
}

func (d *digest) sum() (s schema.Digest) {
	d.Sum(s[:0])
	return s
}

// fileIDs returns the ID that stands for all side files of a delivery or, once some have been replaced or purged, the
// keys of those that it has.
func fileIDs(d *catalog.Delivery) (ids []schema.ID) {
	isRollup := func(f catalog.File) bool { return schema.IsRollupFile(f.Name) } // each opt-out may replace one
	if !d.Purged && d.Patched == 0 && !slices.ContainsFunc(d.Files, isRollup) {
		return []schema.ID{d.ID}
	}
	for _, f := range d.Files {
		ids = append(ids, (&storage.Replica{Delivery: d.ID, File: f.Name}).Key())
	}
	return ids
}
