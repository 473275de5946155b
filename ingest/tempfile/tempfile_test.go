package tempfile_test

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/ingest/tempfile"
)

func filesIn(t *testing.T, dir string) int {
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	return len(entries)
}

// Each File takes over the memory of the one before, none of which may show in a gap.
func TestFileReadsBackWhatWasWritten(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(rt *rapid.T) {
		f := tempfile.New(dir)
		defer f.Close()
		var want []byte
		size := rapid.SampledFrom([]int{1, 100, tempfile.MemoryBytes / 2, tempfile.MemoryBytes - 1})
		for range rapid.IntRange(0, 4).Draw(rt, "writes") {
			data := bytes.Repeat([]byte{rapid.ByteMin(1).Draw(rt, "byte")}, size.Draw(rt, "size"))
			at := len(want)
			var err error
			if rapid.Bool().Draw(rt, "appends") {
				_, err = f.Write(data)
			} else {
				at = size.Draw(rt, "offset")
				_, err = f.WriteAt(data, int64(at))
			}
			if err != nil {
				rt.Fatal(err)
			}
			want = append(want, make([]byte, max(at+len(data)-len(want), 0))...)
			copy(want[at:], data)
		}

		if got, err := io.ReadAll(f.Reader()); err != nil || !bytes.Equal(got, want) {
			rt.Fatalf("%d bytes differ from the %d written: %v", len(got), len(want), err)
		}
		if n, err := f.ReadAt(make([]byte, len(want)+1), 0); n != len(want) || !errors.Is(err, io.EOF) {
			rt.Fatalf("a read past the end of %d bytes gives %d, %v", len(want), n, err)
		}
		if onDisk := filesIn(t, dir) > 0; onDisk != (len(want) > tempfile.MemoryBytes) {
			rt.Fatalf("%d bytes are on disk: %v", len(want), onDisk)
		}
	})
}

func TestManySmallFilesGoToDisk(t *testing.T) {
	dir := t.TempDir()
	files := make([]*tempfile.File, 20)
	for i := range files {
		files[i] = tempfile.New(dir)
		if _, err := files[i].Write([]byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	if n := filesIn(t, dir); n != 4 {
		t.Errorf("%d of 20 files are on disk", n)
	}

	for _, f := range files {
		f.Close()
		if _, err := f.ReadAt(make([]byte, 1), 0); !errors.Is(err, fs.ErrClosed) {
			t.Errorf("a read after Close gives %v", err)
		}
	}
	if n := filesIn(t, dir); n != 0 {
		t.Errorf("%d files are left", n)
	}
}

func TestFilesShareABudget(t *testing.T) {
	dir, budget := t.TempDir(), tempfile.NewBudget(9*tempfile.MemoryBytes)
	data := make([]byte, 3*tempfile.MemoryBytes)
	for i := range data {
		data[i] = byte(i % 251)
	}
	write := func(parts ...[]byte) *tempfile.File {
		f := budget.NewFile(dir)
		t.Cleanup(func() { f.Close() })
		for _, p := range parts {
			if _, err := f.Write(p); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := io.ReadAll(f.Reader()); err != nil || !bytes.Equal(got, bytes.Join(parts, nil)) {
			t.Fatalf("%d bytes differ from those written: %v", len(got), err)
		}
		return f
	}
	wantOnDisk := func(want int, why string) {
		if n := filesIn(t, dir); n != want {
			t.Errorf("%d files are on disk, want %d: %s", n, want, why)
		}
	}

	write(data, data[:1])
	wantOnDisk(1, "one file may take only a third")
	first := write(data[:7], data[7:])
	write(data)
	write(data)
	wantOnDisk(1, "the spilled file has given its memory back")
	write(data[:1])
	wantOnDisk(2, "the budget is spent")
	first.Close()
	write(data)
	wantOnDisk(2, "a closed file has given its memory back")
}
