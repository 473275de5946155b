package extsort

import (
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/ingest/spread"
)

// rowStore holds narrowed integers, codes and validity in row-major order. Reading rows in sorted order is random
// access, and this layout costs one cache miss per row instead of one per column: lanes of 4, 1, 2 and 1 bytes make one
// 8-byte row.
type rowStore struct {
	lanes  []lane
	stride int // bytes of a row
	rows   []byte
	strip  []byte // scratch space for deinterleave
}

// lane is one column's position within a row.
type lane struct {
	at, width int
	values    []byte // before they are interleaved
	to        int    // destination offset in the current block
}

// Rows are transposed in strips that fit in the L1 cache.
const (
	stripBytes   = 16 << 10
	minStripRows = 8 // rows
)

func (s *rowStore) stripRows() int { return max(minStripRows, stripBytes/max(1, s.stride)) }

// add adds a lane for values of the given width.
func (s *rowStore) add(values []byte, width int) {
	s.lanes = append(s.lanes, lane{at: s.stride, width: width, values: values})
	s.stride += width
}

// interleave transposes the lanes into n rows.
func (s *rowStore) interleave(n int) {
	s.rows = make([]byte, n*s.stride)
	strip := s.stripRows()
	spread.Each((n+strip-1)/strip, n, func(k int) {
		from, to := k*strip, min((k+1)*strip, n)
		for i := range s.lanes {
			l := &s.lanes[i]
			if l.width > 0 {
				stridedCopy(s.rows[from*s.stride+l.at:], s.stride, l.values[from*l.width:], l.width, l.width, to-from)
			}
		}
	})

	for i := range s.lanes {
		s.lanes[i].values = nil
	}
}

// deinterleave copies the given rows to their lanes' destinations in dst.
func (s *rowStore) deinterleave(dst []byte, rows []uint32) {
	strip := s.stripRows()
	s.strip = slices.Grow(s.strip[:0], strip*s.stride)[:strip*s.stride]
	for from := 0; from < len(rows); from += strip {
		some := rows[from:min(from+strip, len(rows))]
		for i, r := range some {
			copy(s.strip[i*s.stride:], s.rows[int(r)*s.stride:int(r+1)*s.stride])
		}
		for _, l := range s.lanes {
			if l.width > 0 {
				stridedCopy(dst[l.to+from*l.width:], l.width, s.strip[l.at:], s.stride, l.width, len(some))
			}
		}
	}
}

// stridedCopy copies n values of 1, 2, 4 or 8 bytes. to and from are the strides.
func stridedCopy(dst []byte, to int, src []byte, from, width, n int) {
	le := binary.LittleEndian
	switch width {
	case 1:
		for i := range n {
			dst[i*to] = src[i*from]
		}
	case 2:
		for i := range n {
			le.PutUint16(dst[i*to:], le.Uint16(src[i*from:]))
		}
	case 4:
		for i := range n {
			le.PutUint32(dst[i*to:], le.Uint32(src[i*from:]))
		}
	default:
		for i := range n {
			le.PutUint64(dst[i*to:], le.Uint64(src[i*from:]))
		}
	}
}
