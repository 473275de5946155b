package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// columnSource supplies one requested column page by page. A stored column's page is decoded on first use.
type columnSource struct {
	columnSpec
	unit          *workUnit
	chunk         segment.ChunkReader
	stored        bool          // the column is read through chunk
	standsIn      bool          // constant stands in for stored values
	tested        bool          // see tableScan.isTested
	requested     pageRange     // reading these pages has been started
	allowNumbered bool          // strings may be returned as batch.Numbered
	constant      *batch.Vector // set if the column is constant in the row group
	parts         *partMapper   // set if the column is derived from _delivery
	storedType    schema.Type   // type in the file
	widenedDict   *batch.Dictionary
	storedDict    *batch.Dictionary // the dictionary that widenedDict was cast from

	expected int // the latest page counted in demand, or -1
	page     int // the page in vec, or -1
	vec      *batch.Vector
	rows     []int64 // buffer for row positions
}

// reset points the source at a row group.
func (c *columnSource) reset(u *workUnit, opt Options) {
	c.unit, c.expected, c.page, c.vec, c.requested = u, -1, -1, nil, pageRange{}
	c.chunk.FlatCodes, c.chunk.NoCache, c.chunk.NoRuns = opt.NoDictionary, opt.NoHot, opt.NoRuns
	c.stored, c.standsIn, c.constant, c.parts = false, false, nil, nil
	f := u.file
	switch {
	case c.id == schema.RowPositionID:
		return
	case c.id == schema.RowWeightID && f.seg.IsRollup:
		c.storedType = c.typ
		c.chunk.Reset(&u.view.File, u.group, f.Column(schema.RollupCountID))
	case c.id == schema.RowWeightID:
		c.constant = unitWeight
		return
	case c.id == schema.RowLineID:
		column := f.LinesOf(u.group)
		if column < 0 {
			return
		}
		c.storedType = c.typ
		c.chunk.Reset(&u.view.File, u.group, column)
	case f.seg.IsIndex && labelFields[c.id] != 0:
		c.storedType = c.typ
		c.chunk.Reset(&u.view.File, u.group, f.Column(labelFields[c.id]))
	case isVirtual(c.id):
		if c.id == schema.VirtualSegmentID || len(f.seg.Parts) == 1 {
			text, _ := f.seg.VirtualValue(&f.seg.Parts[0], c.id)
			c.constant = batch.NewConst(schema.TextValue(text), 1)
			return
		}
		c.parts = &partMapper{seg: f.seg, column: c.id}
		c.chunk.Reset(&u.view.File, u.group, f.Column(schema.VirtualDeliveryID))
	default:
		column := f.Column(c.id)
		if column < 0 {
			c.constant = batch.NewConst(f.absentValue(c.columnSpec), 1)
			return
		}
		c.storedType = f.Columns()[column].Type
		c.chunk.Reset(&u.view.File, u.group, column)
	}
	c.stored = true
}

// labelFields has the stored columns from which an index supplies virtual ones. Deriving them would cost each row group
// a lookup for each of thousands of deliveries. Unlike those of a segment, the labels of an index are never outdated.
var labelFields = map[uint32]uint32{
	schema.VirtualSourceID: segment.SourceFieldID, schema.VirtualPeriodID: segment.PeriodFieldID,
}

// unitWeight is the weight of an ordinary row.
var unitWeight = batch.NewConst(schema.IntValue(schema.TypeInt64, 1), 1)

func isVirtual(id uint32) bool {
	return id >= schema.VirtualSourceID && id <= schema.VirtualSegmentID
}

func (c *columnSource) readsNumbers() bool {
	return c.allowNumbered && !isVirtual(c.id) && c.storedType == c.typ
}

// holds reports whether decodePage can do without the file.
func (c *columnSource) holds(page int) bool {
	return !c.stored || c.chunk.Holds(page, c.readsNumbers())
}

// appendRanges appends what decodePage would read of a segment.
func (c *columnSource) appendRanges(ranges []prefetch.Range, page int) []prefetch.Range {
	if !c.stored {
		return ranges
	}
	return c.chunk.AppendPageRanges(ranges, page, c.readsNumbers())
}

// decodePage decodes a page into vec unless it is already there.
func (c *columnSource) decodePage(page int) error {
	if c.page == page || !c.stored {
		return nil
	}

	read := c.chunk.Page
	if c.readsNumbers() {
		read = c.chunk.Numbered
	}

	v, err := read(page)
	if err != nil {
		return err
	}

	switch {
	case c.parts != nil:
		v, err = c.parts.translate(v)
	case c.storedType != c.typ:
		v, err = c.widen(v)
	}

	if err != nil {
		return columnError(c.unit.file, c.columnSpec, err)
	}

	wayIdentifiers.HitIf(v.Enc == batch.Numbered)
	wayUUIDs.HitIf(v.Enc == batch.UUIDs)
	c.vec, c.page = v, page
	return nil
}

// selected returns the listed rows of a window if that spares decoding the page, and otherwise nil.
func (c *columnSource) selected(buf *batch.Vector, page, lo int, rows []int32) (*batch.Vector, error) {
	if c.page == page || !c.stored || isVirtual(c.id) || c.storedType != c.typ {
		return nil, nil
	}
	return c.chunk.Selected(buf, page, lo, rows, c.allowNumbered)
}

// widen casts a page to the requested type. A dictionary is cast once per row group.
func (c *columnSource) widen(v *batch.Vector) (*batch.Vector, error) {
	wayWidened.Hit()
	if v.Enc != batch.Dict {
		return castVector(v, c.typ)
	}
	if c.storedDict != v.Dict {
		d, err := castDictionary(v.Dict, c.typ)
		if err != nil {
			return nil, err
		}
		c.storedDict, c.widenedDict = v.Dict, d
	}

	if c.widenedDict == nil {
		return castVector(v, c.typ)
	}

	out := *v
	out.Type, out.Dict = c.typ, c.widenedDict
	return &out, nil
}

// window returns rows [lo, hi) of the decoded page. first is the page's first row within the segment.
func (c *columnSource) window(lo, hi int, first int64) *batch.Vector {
	switch {
	case c.constant != nil:
		v := *c.constant
		v.Len = hi - lo
		return &v
	case c.id == schema.RowPositionID:
		return c.ascending(c.unit.file.position(first+int64(lo)), hi-lo)
	case c.id == schema.RowLineID && !c.stored:
		return c.ascending(schema.PresumedLine(c.unit.file.position(first+int64(lo))), hi-lo)
	case c.parts != nil:
		return c.parts.window(c.vec, lo, hi)
	case lo == 0 && hi == c.vec.Len:
		return c.vec
	}
	return c.vec.Slice(lo, hi)
}

// ascending returns n numbers that count up from base.
func (c *columnSource) ascending(base int64, n int) *batch.Vector {
	c.rows = slices.Grow(c.rows[:0], n)[:n]
	for i := range c.rows {
		c.rows[i] = base + int64(i)
	}
	return &batch.Vector{Type: c.typ, Len: n, I: c.rows}
}
