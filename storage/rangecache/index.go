package rangecache

import (
	"io"
	"slices"
	"sort"
)

// index lists the records of one file.
type index struct {
	records []record // in the order of the segment
	end     int64    // of the last record in the file
}

// readIndex stops at the first record that a crash has torn.
func readIndex(h io.ReaderAt, key Key, fileBytes int64) (x index) {
	for x.end < fileBytes {
		r, ok := readHeader(h, key, x.end)
		// A power cut can undo a truncation, and so bring back records whose ranges were stored again.
		if !ok || r.end() > fileBytes || len(x.overlapping(r.span)) > 0 {
			break
		}
		x.add(r)
	}
	return x
}

func (x *index) add(r record) {
	x.records = slices.Insert(x.records, x.firstEndingAfter(r.from), r)
	x.end = r.end()
}

func (x *index) firstEndingAfter(offset int64) int {
	return sort.Search(len(x.records), func(i int) bool { return x.records[i].to > offset })
}

func (x *index) overlapping(s span) []record {
	rest := x.records[x.firstEndingAfter(s.from):]
	return rest[:sort.Search(len(rest), func(i int) bool { return rest[i].from >= s.to })]
}

// gaps returns the parts of a span that no record has, in order.
func (x *index) gaps(s span) (gaps []span) {
	for _, r := range x.overlapping(s) {
		if s.from < r.from {
			gaps = append(gaps, span{s.from, r.from})
		}
		s.from = r.to
	}
	if s.from < s.to {
		gaps = append(gaps, s)
	}
	return gaps
}

// indexOf returns the index of an open file, from memory if possible. f.mu is held, at least for reading.
func (c *Cache) indexOf(f *file, h io.ReaderAt) index {
	c.mu.Lock()
	x, loaded := f.index, f.inIndexed != nil
	if loaded {
		c.indexed.MoveToBack(f.inIndexed)
	}
	c.mu.Unlock()

	if !loaded {
		x = readIndex(h, f.key, f.bytes)
		c.setIndex(f, x)
	}
	return x
}

// setIndex keeps an index in memory, at the expense of the least recently used ones.
func (c *Cache) setIndex(f *file, x index) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unloadIndexLocked(f)
	f.index, f.inIndexed = x, c.indexed.PushBack(f)
	c.records += len(x.records)
	for c.records > c.maxRecords {
		c.unloadIndexLocked(c.indexed.Front().Value.(*file))
	}
}

func (c *Cache) unloadIndexLocked(f *file) {
	if f.inIndexed != nil {
		c.indexed.Remove(f.inIndexed)
		c.records -= len(f.index.records)
		f.index, f.inIndexed = index{}, nil
	}
}
