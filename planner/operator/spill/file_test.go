package spill

import (
	"bytes"
	"os"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// TestSpillDamage flips every byte of a spill file and truncates it at every offset. Checksums and lengths must detect
// the damage; only a cut between two frames looks like the end.
func TestSpillDamage(t *testing.T) {
	b := batch.NewBuilder(schema.TypeVarchar, 100)
	for range 100 {
		b.Bytes([]byte("the same text again, which is long enough to be compressed"))
	}

	written := []*batch.Batch{{Len: 100, Cols: []*batch.Vector{b.Finish()}}, spillSample()}
	d := &Dir{root: t.TempDir()}
	file, err := d.Create("test")
	if err != nil {
		t.Fatal(err)
	}

	var frames [][]byte
	var first int64
	for i, b := range written {
		n, err := file.Write(b, &Buffer{})
		if err != nil {
			t.Fatal(err)
		}
		if frames = append(frames, appendBatch(nil, b)); i == 0 {
			first = n
		}
	}

	if first > 1000 {
		t.Errorf("a frame of repeated texts takes %d bytes", first)
	}
	if _, err := file.Rewind(); err != nil {
		t.Fatal(err)
	}

	whole, err := os.ReadFile(file.f.Name())
	if err != nil {
		t.Fatal(err)
	}
	if n, err := readSpill(t, whole, frames); n != 2 || err != nil {
		t.Fatalf("%d frames of 2: %v", n, err)
	}

	for i := range whole {
		damaged := bytes.Clone(whole)
		damaged[i] ^= 1 << (i % 8)
		if _, err := readSpill(t, damaged, frames); errs.KindOf(err) != errs.Corrupt {
			t.Errorf("byte %d flipped: %v", i, err)
		}
		if _, err := readSpill(t, whole[:i], frames); errs.KindOf(err) != errs.Corrupt && i != 0 && int64(i) != first {
			t.Errorf("cut to %d bytes: %v", i, err)
		}
	}

	if err := d.Remove(); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(d.root); err != nil || len(left) > 0 {
		t.Errorf("left after the query: %v %v", left, err)
	}
}

// readSpill reads a spill file of the given bytes and compares its batches with what was written.
func readSpill(t *testing.T, content []byte, frames [][]byte) (n int, err error) {
	d := &Dir{root: t.TempDir()}
	file, err := d.Create("test")
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := d.Remove(); err != nil {
			t.Error(err)
		}
	}()

	if _, err := file.w.Write(content); err != nil {
		t.Fatal(err)
	}
	file.extents = []extent{{end: int64(len(content))}}

	r, err := file.Rewind()
	if err != nil {
		t.Fatal(err)
	}

	for ; ; n++ {
		b, err := r.NextEncoded()
		if b == nil || err != nil {
			return n, err
		}
		if n >= len(frames) || !bytes.Equal(appendBatch(nil, b), frames[n]) {
			t.Errorf("frame %d is not what was written", n)
		}
	}
}

func TestPartitionsShareFiles(t *testing.T) {
	d := &Dir{root: t.TempDir()}
	files, err := d.CreatePartitions("test", 8)
	if err != nil || len(d.files) != Fanout {
		t.Fatalf("%d files on disk: %v", len(d.files), err)
	}
	for rows := range 3 * len(files) {
		if _, err := files[rows%len(files)].Write(&batch.Batch{Len: rows}, &Buffer{}); err != nil {
			t.Fatal(err)
		}
	}

	for p, file := range files {
		r, err := file.Rewind()
		if err != nil {
			t.Fatal(err)
		}
		for frame := range 4 {
			b, err := r.Next()
			if err != nil || (b == nil) != (frame == 3) || b != nil && b.Len != p+frame*len(files) {
				t.Fatalf("frame %d of partition %d is %v: %v", frame, p, b, err)
			}
		}
		file.Discard()
		file.Discard() // must not count for its neighbour
	}
	if left, err := os.ReadDir(d.path); err != nil || len(left) > 0 {
		t.Errorf("left on disk: %v %v", left, err)
	}
}
