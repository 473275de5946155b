package loss

import (
	"context"
	"errors"
	"io/fs"
	"iter"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// File is a segment or side file that the catalog references.
type File struct {
	storage.Replica
	Entry *schema.Segment // nil for a side file
}

// Files yields every file of a catalog, live or retired, except attached ones. A slice of millions of them would be
// larger than the catalog itself.
func Files(view *catalog.Snapshot) iter.Seq[File] {
	return func(yield func(File) bool) {
		for s := range view.AllSegments() {
			if s.Location == "" && !yield(File{storage.SegmentReplica(s), s}) {
				return
			}
		}
		for d := range view.AllDeliveries() {
			for _, f := range d.Files {
				if d.HasFiles() && !yield(File{Replica: storage.FileReplica(d.Table, d.ID, storage.FileRef(f))}) {
					return
				}
			}
		}
	}
}

// HeldFiles returns the files of the deliveries that await approval, which Files omits.
func HeldFiles(view *catalog.Snapshot) (all []File) {
	for _, t := range view.Tables() {
		for _, h := range view.HeldOf(t.ID) {
			all = append(all, heldFiles(h)...)
		}
	}
	return all
}

func heldFiles(h *catalog.Held) (all []File) {
	if h.Rejected {
		return nil
	}

	d := &h.Delivery
	for _, s := range h.Segments {
		s.Table, s.Delivery = d.Table, d.ID
		all = append(all, File{storage.SegmentReplica(&s), &s})
	}
	for _, f := range d.Files {
		all = append(all, File{Replica: storage.FileReplica(d.Table, d.ID, storage.FileRef(f))})
	}
	return all
}

// Probe returns nil if a source has the file, and errs.NotFound if it definitely does not. It abandons the transfer at
// the first byte.
func Probe(ctx context.Context, from storage.Fetcher, f File) (err error) {
	var w probeWriter
	if f.Entry != nil {
		err = from.Fetch(ctx, f.Entry, &w)
	} else {
		err = from.FetchFile(ctx, f.Table, f.Delivery, f.File, &w)
	}
	if w.reached {
		return nil
	}
	return err
}

type probeWriter struct{ reached bool }

func (w *probeWriter) Write(p []byte) (int, error) {
	w.reached = true
	return len(p), errors.New("the probe is complete")
}

// Confirmed reports whether an error from the store means that every source responded and none had an intact copy.
func Confirmed(err error) bool {
	e := errs.As(err)
	if e == nil || e.Code != "segment-lost" {
		return false
	}
	if cause := errs.As(e.Cause); cause != nil {
		return cause.Kind == errs.NotFound || cause.Kind == errs.Corrupt
	}
	return errors.Is(e.Cause, fs.ErrNotExist)
}
