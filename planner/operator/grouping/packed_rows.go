package grouping

import (
	"sync"
	"unsafe"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// packedRows stores the rows of one layout by partition, each in order of arrival.
type packedRows struct {
	layout     *groupkey.RowLayout
	packer     *groupkey.RowPacker
	parts      []logPart
	shift      uint // turns the first word of a row into its partition
	chunkWords int
	bytes      int64 // of the chunks and texts in parts

	order, ends []int32 // scratch
}

// logPart holds the rows of one partition and their long texts.
type logPart struct {
	chunks [][]uint64 // of whole rows; only the last is appended to
	texts  intern.Arena
}

// A full-sized chunk is reused by later queries, which saves clearing it and most garbage collections.
type pooledChunk [2048]uint64

var chunkPool = sync.Pool{New: func() any { return new(pooledChunk) }}

// newPackedRows returns an empty store whose first chunks take at most spareBytes together.
func newPackedRows(layout *groupkey.RowLayout, tables *logTables, spareBytes int64) *packedRows {
	n := len(tables.parts)
	return &packedRows{
		layout:     layout,
		packer:     groupkey.NewRowPacker(layout),
		parts:      make([]logPart, n),
		shift:      tables.shift,
		chunkWords: max(layout.Width, min(len(pooledChunk{}), int(spareBytes)/8/n)),
		ends:       make([]int32, n),
	}
}

// add stores rows, given as for RowPacker.Pack, and returns what that made of them. They are sorted by partition first:
// writing to one place at a time is several times faster than to hundreds in turn.
func (l *packedRows) add(cols []*batch.Vector, sel []int32, n int, tags []uint32) []uint64 {
	rows := l.packer.Pack(cols, sel, n, tags)
	textBytes := l.packer.StoreLongTexts(func(head uint64) *intern.Arena { return &l.parts[head>>l.shift].texts })
	wayArenaTexts.HitIf(textBytes > 0)
	l.bytes += textBytes

	l.order = accum.Resize(l.order, n)
	sortByPartition(l.order, l.ends, rows, l.layout.Width, l.shift)
	from := int32(0)
	for p, end := range l.ends {
		if end > from {
			l.appendRows(&l.parts[p], rows, l.order[from:end])
		}
		from = end
	}
	return rows
}

// size returns the rows and the bytes of partition p.
func (l *packedRows) size(p int) (rows int, bytes int64) {
	part := &l.parts[p]
	for _, chunk := range part.chunks {
		rows += len(chunk) / l.layout.Width
	}
	return rows, int64(8*l.chunkWords*len(part.chunks)) + part.texts.Bytes()
}

// take removes partition p, whose chunks the caller recycles. It leaves bytes alone, so calls may be concurrent.
func (l *packedRows) take(p int) *logPart {
	part := l.parts[p]
	l.parts[p] = logPart{}
	return &part
}

func recycle(chunk []uint64) {
	if cap(chunk) == len(pooledChunk{}) {
		chunkPool.Put((*pooledChunk)(chunk[:cap(chunk)]))
	}
}

func (l *packedRows) memBytes() int64 { return l.bytes + l.packer.Bytes() + int64(4*cap(l.order)) }

// sortByPartition lists the rows by the top bits of their first word. Those of partition p end at order[ends[p]].
func sortByPartition(order, ends []int32, rows []uint64, width int, shift uint) {
	clear(ends)
	shift %= 64
	for k := range order {
		ends[rows[k*width]>>shift]++
	}

	at := int32(0)
	for p, n := range ends {
		ends[p] = at
		at += n
	}

	for k := range order {
		next := &ends[rows[k*width]>>shift]
		order[*next] = int32(k)
		*next++
	}
}

func (l *packedRows) appendRows(p *logPart, rows []uint64, list []int32) {
	for width := l.layout.Width; len(list) > 0; {
		if len(p.chunks) == 0 || len(p.chunks[len(p.chunks)-1])+width > l.chunkWords {
			p.chunks = append(p.chunks, l.newChunk())
		}
		chunk := &p.chunks[len(p.chunks)-1]
		used := len(*chunk)
		n := len(list)
		if used+n*width > l.chunkWords { // spares most calls the division
			n = (l.chunkWords - used) / width
		}
		*chunk = (*chunk)[:used+n*width]
		copyRows((*chunk)[used:], rows, width, list[:n])
		list = list[n:]
	}
}

func copyRows(dst, rows []uint64, width int, list []int32) {
	switch width {
	case 1:
		batch.Take(dst, rows, list)
	case 2:
		copyFixed[[2]uint64](dst, rows, width, list)
	case 3:
		copyFixed[[3]uint64](dst, rows, width, list)
	case 4:
		copyFixed[[4]uint64](dst, rows, width, list)
	case 5:
		copyFixed[[5]uint64](dst, rows, width, list)
	case 6:
		copyFixed[[6]uint64](dst, rows, width, list)
	default:
		for i, k := range list {
			copy(dst[i*width:][:width], rows[int(k)*width:])
		}
	}
}

// copyFixed copies short rows as arrays, without a call for each.
func copyFixed[Row any](dst, rows []uint64, width int, list []int32) {
	to := unsafe.Slice((*Row)(unsafe.Pointer(&dst[0])), len(dst)/width)
	from := unsafe.Slice((*Row)(unsafe.Pointer(&rows[0])), len(rows)/width)
	for i, k := range list {
		to[i] = from[k]
	}
}

func (l *packedRows) newChunk() []uint64 {
	l.bytes += int64(8 * l.chunkWords)
	if l.chunkWords == len(pooledChunk{}) {
		return chunkPool.Get().(*pooledChunk)[:0]
	}
	return make([]uint64, 0, l.chunkWords)
}
