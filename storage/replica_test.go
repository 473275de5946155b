package storage_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
)

// copyAll copies a delivery from one store to another.
func copyAll(t *testing.T, from, to *storage.Store, got *storage.Sealed) {
	t.Helper()
	for c := range got.Replicas() {
		f, err := from.OpenReplica(c)
		if err != nil {
			t.Fatal(err)
		}
		if err := to.Receive(t.Context(), c, f); err != nil {
			t.Fatal(err)
		}
		f.Close()
	}
}

func inventory(t *testing.T, s *storage.Store) *storage.Inventory {
	t.Helper()
	v, err := s.Inventory()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestReceivedDeliveryIsReadLikeAnyOther(t *testing.T) {
	a, b := open(t, storage.Config{}), open(t, storage.Config{})
	got := seal(t, a, 100)
	copyAll(t, a, b, got)
	copyAll(t, a, b, got) // redundant but harmless
	verifyAll(t, b, got, "after copying")
	for c := range got.Replicas() {
		if !b.HasReplica(c) || !inventory(t, b).Has(c.Key()) {
			t.Fatalf("%s is not here", &c)
		}
	}

	if target, err := b.Quarantined(); err != nil || len(target) > 0 {
		t.Fatalf("set aside: %v, %v", target, err)
	}
}

func TestReceiveRefusesOtherBytes(t *testing.T) {
	a, b := open(t, storage.Config{}), open(t, storage.Config{})
	got := seal(t, a, 100)
	c := storage.SegmentReplica(&got.Segments[0])
	good := read(t, a.SegmentPath(&got.Segments[0]))
	bad := bytes.Clone(good)
	bad[len(bad)/2] ^= 1
	for name, body := range map[string][]byte{
		"flipped": bad, "short": good[:len(good)-1], "long": append(bytes.Clone(good), 0), "empty": nil,
	} {
		if err := b.Receive(t.Context(), c, bytes.NewReader(body)); !errs.Is(err, errs.Corrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}

	if b.HasReplica(c) || inventory(t, b).Has(c.Key()) {
		t.Fatal("a refused file is here")
	}
	if left, _ := os.ReadDir(filepath.Join(filepath.Dir(b.SegmentPath(&got.Segments[0])), "../../../tmp")); len(
		left) > 0 {
		t.Fatalf("left behind: %v", left)
	}

	c.Segment, c.File = schema.ID{}, "../../../x"
	if err := b.Receive(t.Context(), c, bytes.NewReader(good)); !errs.Is(err, errs.Invalid) {
		t.Fatalf("a name that leaves the folder: %v", err)
	}
}

func TestReceiveReplacesADamagedFile(t *testing.T) {
	a, b := open(t, storage.Config{}), open(t, storage.Config{})
	got := seal(t, a, 100)
	copyAll(t, a, b, got)
	if err := flip(b.SegmentPath(&got.Segments[0]), -20); err != nil {
		t.Fatal(err)
	}
	copyAll(t, a, b, got)
	verifyAll(t, b, got, "after the second copy")
	if target, err := b.Quarantined(); err != nil || len(target) != 1 {
		t.Fatalf("set aside: %v, %v", target, err)
	}
}

func TestReceiversOfOneFileWaitForOneAnother(t *testing.T) {
	a, b := open(t, storage.Config{}), open(t, storage.Config{})
	got := seal(t, a, 1000)
	var work sync.WaitGroup
	for range 8 {
		work.Go(func() {
			for c := range got.Replicas() {
				f, err := a.OpenReplica(c)
				if err == nil {
					err = b.Receive(t.Context(), c, f)
					f.Close()
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	work.Wait()
	verifyAll(t, b, got, "after eight at once")
}

func TestDroppedCopyStaysReadableWhileOpen(t *testing.T) {
	s := open(t, storage.Config{})
	got := seal(t, s, 100)
	seg := &got.Segments[0]
	f, release, err := s.OpenSegment(t.Context(), seg)
	if err != nil {
		t.Fatal(err)
	}

	for c := range got.Replicas() {
		if err := s.DropReplica(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}

	if _, _, err := f.HashColumns(t.Context(), 1); err != nil {
		t.Fatalf("an open segment became unreadable: %v", err)
	}

	release()
	if found, err := s.HasDelivery(got.Table, got.Delivery); found || err != nil {
		t.Fatalf("the empty folder is still there: %v", err)
	}
	if _, err := s.OpenReplica(storage.SegmentReplica(seg)); !errs.Is(err, errs.NotFound) {
		t.Fatalf("a dropped file: %v", err)
	}
}

// TestPowerCutWhileReceiving cuts the power before each call while two files are received and the first is dropped and
// received again. An acknowledged file must be complete, any other complete or absent.
func TestPowerCutWhileReceiving(t *testing.T) {
	from := open(t, storage.Config{Dir: "/data", FS: storagetest.NewDisk("/data")})
	got := seal(t, from, 40)
	c, second := storage.SegmentReplica(&got.Segments[0]), storage.SegmentReplica(&got.Segments[1])
	for n := 1; ; n++ {
		disk := storagetest.NewDisk("/data")
		s := open(t, storage.Config{Dir: "/data", FS: disk})
		disk.FailAt(n, storagetest.ErrPower, true)
		receive := func(c storage.Replica) error {
			f, err := from.OpenReplica(c)
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			return s.Receive(t.Context(), c, f)
		}
		err := errors.Join(receive(second), s.DropReplica(t.Context(), second), receive(c))
		calls := disk.Calls()
		for seed := range uint64(4) {
			after := open(t, storage.Config{Dir: "/data", FS: disk.PowerCut(seed)})
			found := inventory(t, after).Has(c.Key())
			if err == nil && !found {
				t.Fatalf("cut at call %d, seed %d: an acknowledged copy is gone", n, seed)
			}
			if found {
				verifyAll(t, after, &storage.Sealed{Segments: got.Segments[:1]},
					fmt.Sprintf("cut at call %d, seed %d", n, seed))
			}
		}

		if calls < n {
			if err != nil {
				t.Fatalf("the power never went, yet %v", err)
			}
			return
		}
	}
}

func TestInventoryTracksChanges(t *testing.T) {
	dir := t.TempDir()
	first := open(t, storage.Config{Dir: dir})
	old := seal(t, first, 10)
	s := open(t, storage.Config{Dir: dir})
	v := inventory(t, s)
	has := func(when string, got *storage.Sealed, want bool) {
		t.Helper()
		for c := range got.Replicas() {
			if v.Has(c.Key()) != want {
				t.Fatalf("%s: %s here: %v", when, &c, !want)
			}
		}
	}
	has("at the start", old, true)
	fresh := seal(t, s, 10)
	has("sealed", fresh, true)
	if err := s.RemoveDelivery(old.Table, old.Delivery); err != nil {
		t.Fatal(err)
	}

	has("removed", old, false)
	if n := len(slices.Collect(fresh.Replicas())); v.Len() != n {
		t.Fatalf("%d files, want %d", v.Len(), n)
	}
	if err := os.RemoveAll(filepath.Join(dir, "segments")); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(dir, "segments"), 0o755); err != nil {
		t.Fatal(err)
	}

	has("deleted by someone else", fresh, true)
	if err := s.RefreshInventory(); err != nil {
		t.Fatal(err)
	}

	has("after taking stock", fresh, false)
	if v.Len() != 0 {
		t.Fatalf("%d files, want none", v.Len())
	}
}

// multiFetcher is a Fetcher with several sources.
type multiFetcher struct {
	memoryFetcher
	refused int
}

func (l *multiFetcher) ReportCorrupt(context.Context, storage.Fetcher, storage.Replica) { l.refused++ }

func (l *multiFetcher) Sources(storage.Replica) iter.Seq[storage.Fetcher] {
	bad := &memoryFetcher{segments: map[schema.ID][]byte{}}
	for id, b := range l.segments {
		bad.segments[id] = bytes.ToUpper(b)
	}
	return slices.Values([]storage.Fetcher{&memoryFetcher{}, bad, &l.memoryFetcher})
}

func TestHealAsksTheNextSource(t *testing.T) {
	s := open(t, storage.Config{})
	got := seal(t, s, 100)
	l := &multiFetcher{memoryFetcher: *newMemoryFetcher(t, s, got)}
	s.SetFetcher(l)
	v := inventory(t, s)
	c := storage.SegmentReplica(&got.Segments[0])
	if err := s.DropReplica(t.Context(), c); err != nil {
		t.Fatal(err)
	}

	verifyAll(t, s, got, "from the third source")
	if came, _ := v.DrainHealed(); len(came) != 1 || came[0] != c || l.refused != 1 {
		t.Fatalf("came: %v, refused: %d", came, l.refused)
	}
}

func TestDurableSegmentsAreReported(t *testing.T) {
	s, other := open(t, storage.Config{RollRows: 100}), open(t, storage.Config{})
	id := schema.NewID()
	d, err := s.Begin(t.Context(), id, storagetest.Table(),
		storage.DraftOptions{OnDurable: func(ctx context.Context, c storage.Replica, body *storage.RawFile) error {
			return other.Receive(ctx, c, io.NewSectionReader(body, 0, body.Size()))
		}})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Abort()

	if err := d.Write(t.Context(), []schema.Value{schema.TextValue("H1")},
		storagetest.Source(storagetest.Rows("H1", 0, 350))); err != nil {
		t.Fatal(err)
	}

	got, err := d.Seal(t.Context())
	if err != nil || len(got.Segments) != 4 {
		t.Fatalf("%d segments, %v", len(got.Segments), err)
	}
	verifyAll(t, other, got, "copied while it was written")
}
