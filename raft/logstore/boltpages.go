package logstore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"os"
)

// pageChecker validates the page tree before bbolt opens the file. bbolt walks it in a separate goroutine, where a
// panic on a corrupt page could not be recovered.
//
// Layout in bytes, native byte order (see bbolt's internal/common):
//
//	page header     id 8 | flags 2 | count 2 | overflow 4
//	branch element  position 4 | key length 4 | page id 8
//	leaf element    flags 4 | position 4 | key length 4 | value length 4
//
// Positions are relative to the element: if element 1 (at offset 32) has position 100, its key starts at offset 132.
type pageChecker struct {
	f         io.ReaderAt
	highWater uint64          // the first unused page
	seen      map[uint64]bool // each page belongs to one parent
}

const (
	pageHeaderBytes   = 16
	elementBytes      = 16
	branchPage        = 1
	leafPage          = 2
	bucketFlag        = 1
	bucketHeaderBytes = 16 // root page id, sequence
	maxPageDepth      = 32
)

// checkPages validates every page reachable from the newer meta page. Call checkMetaPages first.
func checkPages(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	var newest []byte
	for page := range int64(2) {
		meta := make([]byte, metaBytes)
		if _, err := f.ReadAt(meta, page*boltPageBytes+pageHeaderBytes); err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
		if newest == nil || binary.NativeEndian.Uint64(meta[metaTx:]) > binary.NativeEndian.Uint64(newest[metaTx:]) {
			newest = meta
		}
	}

	c := &pageChecker{
		f:         f,
		highWater: binary.NativeEndian.Uint64(newest[metaHighWater:]),
		seen:      map[uint64]bool{0: true, 1: true},
	}
	if err := c.checkSubtree(binary.NativeEndian.Uint64(newest[metaRoot:]), nil, nil, 0); err != nil {
		return corruptLog(path, "%v", err)
	}
	return nil
}

// read returns a page with its overflow.
func (c *pageChecker) read(id uint64) ([]byte, error) {
	if id >= c.highWater {
		return nil, fmt.Errorf("page %d is out of range", id)
	}

	b := make([]byte, boltPageBytes)
	if _, err := c.f.ReadAt(b, int64(id)*boltPageBytes); err != nil {
		return nil, fmt.Errorf("page %d: %w", id, err)
	}

	overflow := uint64(binary.NativeEndian.Uint32(b[12:]))
	if binary.NativeEndian.Uint64(b) != id || id+overflow >= c.highWater {
		return nil, fmt.Errorf("page %d has an invalid header", id)
	}

	for p := id; p <= id+overflow; p++ {
		if c.seen[p] {
			return nil, fmt.Errorf("page %d is used twice", p)
		}
		c.seen[p] = true
	}

	if overflow > 0 {
		b = append(b, make([]byte, overflow*boltPageBytes)...)
		if _, err := c.f.ReadAt(b[boltPageBytes:], int64(id+1)*boltPageBytes); err != nil {
			return nil, fmt.Errorf("page %d: %w", id, err)
		}
	}
	return b, nil
}

// checkSubtree validates the pages under id, whose keys must be in [low, high). A nil bound is unlimited.
func (c *pageChecker) checkSubtree(id uint64, low, high []byte, depth int) error {
	if depth > maxPageDepth {
		return fmt.Errorf("page %d is nested too deeply", id)
	}

	b, err := c.read(id)
	if err != nil {
		return err
	}

	switch flags := binary.NativeEndian.Uint16(b[8:]); flags {
	case branchPage:
		return c.checkBranch(id, b, low, high, depth)
	case leafPage:
		return c.checkLeaf(id, b, low, high, depth)
	default:
		return fmt.Errorf("page %d has unknown flags %#x", id, flags)
	}
}

func (c *pageChecker) checkBranch(id uint64, b, low, high []byte, depth int) error {
	n := int(binary.NativeEndian.Uint16(b[10:]))
	if n == 0 || pageHeaderBytes+n*elementBytes > len(b) {
		return fmt.Errorf("page %d has an invalid element count of %d", id, n)
	}

	keys, children := make([][]byte, n+1), make([]uint64, n)
	for i := range n {
		e := pageHeaderBytes + i*elementBytes
		key, ok := subslice(b, e, binary.NativeEndian.Uint32(b[e:]), binary.NativeEndian.Uint32(b[e+4:]))
		if !ok || !between(key, low, high) || i > 0 && bytes.Compare(keys[i-1], key) >= 0 {
			return fmt.Errorf("element %d of page %d is invalid", i, id)
		}
		keys[i], children[i] = key, binary.NativeEndian.Uint64(b[e+8:])
	}

	keys[n] = high
	for i, child := range children {
		if err := c.checkSubtree(child, keys[i], keys[i+1], depth+1); err != nil {
			return err
		}
	}
	return nil
}

func (c *pageChecker) checkLeaf(id uint64, b, low, high []byte, depth int) error {
	n := int(binary.NativeEndian.Uint16(b[10:]))
	if pageHeaderBytes+n*elementBytes > len(b) {
		return fmt.Errorf("page %d has an invalid element count of %d", id, n)
	}

	var last []byte
	for i := range n {
		e := pageHeaderBytes + i*elementBytes
		pos := binary.NativeEndian.Uint32(b[e+4:])
		keyLen := binary.NativeEndian.Uint32(b[e+8:])
		valLen := binary.NativeEndian.Uint32(b[e+12:])
		key, ok := subslice(b, e, pos, keyLen)
		val, okVal := subslice(b, e+int(keyLen), pos, valLen)
		if !ok || !okVal || !between(key, low, high) || i > 0 && bytes.Compare(last, key) >= 0 {
			return fmt.Errorf("element %d of page %d is invalid", i, id)
		}

		last = key
		if err := c.checkElement(id, binary.NativeEndian.Uint32(b[e:]), val, depth); err != nil {
			return err
		}
	}
	return nil
}

// checkElement descends into an element that is a bucket. A small bucket is inlined in the value as a leaf page.
func (c *pageChecker) checkElement(id uint64, flags uint32, val []byte, depth int) error {
	switch {
	case flags == 0:
		return nil
	case flags != bucketFlag || len(val) < bucketHeaderBytes || depth > 1:
		return fmt.Errorf("page %d holds an element with flags %#x", id, flags)
	}

	if root := binary.NativeEndian.Uint64(val); root != 0 {
		return c.checkSubtree(root, nil, nil, depth+1)
	}

	inline := val[bucketHeaderBytes:]
	if len(inline) < pageHeaderBytes || binary.NativeEndian.Uint16(inline[8:]) != leafPage {
		return fmt.Errorf("page %d has an invalid inline bucket", id)
	}
	return c.checkLeaf(id, inline, nil, nil, depth+1)
}

// subslice returns the n bytes at base+pos, if they are within b.
func subslice(b []byte, base int, pos, n uint32) ([]byte, bool) {
	from := uint64(base) + uint64(pos)
	if to := from + uint64(n); to <= uint64(len(b)) {
		return b[from:to:to], true
	}
	return nil, false
}

func between(key, low, high []byte) bool {
	return bytes.Compare(key, low) >= 0 && (high == nil || bytes.Compare(key, high) < 0)
}
