package protocol

import (
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// Rows are written in two steps. First each column encodes its values as cells, once per dictionary entry or run, and
// notes the cell of each row. For the rows K, GLU, NULL, K:
//
//	data   fb | 01 'K' | 03 'G' 'L' 'U'
//	cells  {1 2} {3 4} {0 1} {1 2}
//
// Then the packets are assembled by copying cells, without a look at types. A short cell is copied as a block of
// blockBytes, which takes two moves instead of a call; the next cell overwrites the excess.

const (
	blockBytes = 32
	flushBytes = 128 << 10
	nullCell   = 0xfb
)

// Format is the encoding of rows.
type Format bool

// Prepared statements return binary rows, others text.
const (
	Text   Format = false
	Binary Format = true
)

// cell is a range of column.data. Only NULL starts at 0.
type cell struct{ start, size uint32 }

type column struct {
	encode encoder
	null   cell // empty in a binary row, which has a bitmap instead
	data   []byte
	cells  []cell // of each row

	dict    *batch.Dictionary
	entries []cell // of each entry of dict; zero until it occurs
}

// RowWriter turns the batches of one result into packets.
type RowWriter struct {
	Lossy bool // a character was missing from the client's character set

	conn    *Conn
	columns []column
	prefix  int   // bytes before the cells of a binary row: a zero and the bitmap of NULLs
	sizes   []int // of each row's payload
}

// NewRowWriter returns a writer that shows timestamps in a time zone.
func (c *Conn) NewRowWriter(fields []batch.Field, format Format, zone *timefmt.Zone) *RowWriter {
	w := &RowWriter{conn: c, columns: make([]column, len(fields))}
	if format == Binary {
		w.prefix = 1 + (len(fields)+2+7)/8
	}

	for i, f := range fields {
		if format == Binary {
			w.columns[i] = column{encode: binaryEncoder(f.Type, zone)}
		} else {
			w.columns[i] = column{encode: textEncoder(f.Type, zone), null: cell{0, 1}}
		}
		if c.Results == Latin1 && f.Type.Class() == schema.ClassBytes {
			w.columns[i].encode = w.latin1Encoder()
		}
	}
	return w
}

// Encode prepares the selected rows for Send and returns their size in bytes.
func (w *RowWriter) Encode(b *batch.Batch) (total int) {
	b = b.Compact()
	sizes := slices.Grow(w.sizes[:0], b.Len)[:b.Len]
	clear(sizes)
	for i := range w.columns {
		w.columns[i].fill(b.Cols[i], b.Len)
		for row, c := range w.columns[i].cells {
			sizes[row] += int(c.size)
		}
	}

	for row := range sizes {
		sizes[row] += w.prefix
		total += headerBytes + sizes[row]
	}
	w.sizes = sizes
	return total
}

// Send writes the encoded rows. The last ones may stay in the connection's buffer.
func (w *RowWriter) Send() error {
	c := w.conn
	for row, size := range w.sizes {
		if size >= maxPayload {
			payload := make([]byte, size+blockBytes)
			w.assemble(payload, row)
			c.Write(payload[:size])
		} else {
			start, end := len(c.out), len(c.out)+headerBytes+size
			if end+blockBytes > cap(c.out) {
				c.out = slices.Grow(c.out, end+blockBytes)
			}
			c.out = c.out[:end]
			binary.LittleEndian.PutUint32(c.out[start:], uint32(size)|uint32(c.sequence)<<24)
			w.assemble(c.out[start+headerBytes:end+blockBytes], row)
			c.sequence++
		}

		if len(c.out) >= flushBytes {
			if err := c.Flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

// assemble writes a row's payload to dst, which has blockBytes to spare.
func (w *RowWriter) assemble(dst []byte, row int) {
	at, columns := w.prefix, w.columns
	if at > 0 {
		clear(dst[:at])
	}

	for i := range columns {
		col := &columns[i]
		start, size := int(col.cells[row].start), int(col.cells[row].size)
		switch {
		case size == 0:
			dst[1+(i+2)/8] |= 1 << ((i + 2) % 8)
		case size <= blockBytes:
			to := (*[blockBytes]byte)(dst[at : at+blockBytes])
			from := (*[blockBytes]byte)(col.data[start : start+blockBytes])
			*(*[16]byte)(to[:16]) = [16]byte(from[:16])
			*(*[16]byte)(to[16:]) = [16]byte(from[16:])
		default:
			copy(dst[at:], col.data[start:start+size])
		}
		at += size
	}
}

func (c *column) fill(v *batch.Vector, rows int) {
	c.cells = slices.Grow(c.cells[:0], rows)[:rows]
	if v.Enc != batch.Dict || v.Dict != c.dict {
		c.data, c.dict = append(c.data[:0], nullCell), nil
	}

	switch v.Enc {
	case batch.Dict:
		c.fillFromDictionary(v)
	case batch.Const:
		c.fillRuns(v, []int32{int32(rows)})
	case batch.Runs:
		c.fillRuns(v, v.Ends)
	default:
		v = v.Flatten()
		for row := range c.cells {
			c.cells[row] = c.add(v, row)
		}
	}
	c.data = slices.Grow(c.data, blockBytes)
}

// add encodes the value at a payload index.
func (c *column) add(v *batch.Vector, k int) cell {
	if v.Valid != nil && v.Valid[k] == 0 {
		return c.null
	}
	start := len(c.data)
	c.data = c.encode(c.data, v, k)
	return cell{uint32(start), uint32(len(c.data) - start)}
}

func (c *column) fillRuns(v *batch.Vector, ends []int32) {
	row := 0
	for k, end := range ends {
		for value := c.add(v, k); row < min(int(end), len(c.cells)); row++ {
			c.cells[row] = value
		}
	}
}

func (c *column) fillFromDictionary(v *batch.Vector) {
	values := v.Dict.Values
	if c.dict == nil {
		c.dict, c.entries = v.Dict, slices.Grow(c.entries[:0], values.Len)[:values.Len]
		clear(c.entries)
	}

	cells, entries := c.cells, c.entries
	for row, code := range v.Codes[:len(cells)] {
		if entries[code].start == 0 {
			entries[code] = c.add(values, int(code))
		}
		cells[row] = entries[code]
	}
	for row, valid := range v.Valid[:min(len(v.Valid), len(cells))] {
		if valid == 0 {
			cells[row] = c.null
		}
	}
}
