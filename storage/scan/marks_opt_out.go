package scan

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// optOutTest is NOT IsListed(identifier, source, set). Its marks are the listed rows.
type optOutTest struct{ listed *expr.Call }

func asOptOutTest(e expr.Expr) markedTest {
	if not, ok := e.(*expr.Logic); ok && not.Op == expr.Not {
		if listed := costlyCall(not.Operands[0], expr.IsListed); listed != nil {
			return optOutTest{listed}
		}
	}
	return nil
}

func (t optOutTest) call() *expr.Call { return t.listed }

func (optOutTest) mark(listed *batch.Vector) (rows []int32) {
	listed = listed.Flatten()
	valid := listed.Valid
	for i, is := range listed.I[:listed.Len] {
		if is != 0 || valid != nil && valid[i] == 0 {
			rows = append(rows, int32(i))
		}
	}
	return rows
}

func (optOutTest) narrow(dst, rows, marks []int32) ([]int32, bool) {
	return appendExcept(dst, rows, marks), true
}

func (m *markedStep) hidesOptOuts() bool {
	_, is := m.markedTest.(optOutTest)
	return is
}

// OptOuts is the set in a call of expr.IsListed.
type OptOuts struct {
	set      subject.Set
	bySource bool // the call asks with the source of each row's delivery
}

// OptOutsIn returns nil unless e is such a call over the columns of a scan, with a set that knows its states.
func OptOutsIn(e expr.Expr, columns []uint32) *OptOuts {
	call := costlyCall(e, expr.IsListed)
	if call == nil {
		return nil
	}
	members := call.Operands[2].(*expr.Literal).Value.S
	set := subject.Set(unsafe.Slice(unsafe.StringData(members), len(members))) // only read, and too large to copy
	if _, known := set.StateOf(nil); !known {
		return nil
	}
	source, isColumn := call.Operands[1].(*expr.Column)
	return &OptOuts{set: set, bySource: isColumn && columns[source.Index] == schema.VirtualSourceID}
}

// AppendState appends bytes that change whenever the set may hide other rows of a segment.
func (o *OptOuts) AppendState(dst []byte, seg *schema.Segment) []byte {
	parts := o.partsOf(seg)
	for i := range parts {
		state, _ := o.set.StateOf([]byte(parts[i].Source))
		for _, word := range state {
			dst = binary.LittleEndian.AppendUint64(dst, word)
		}
	}
	return dst
}

// partsOf returns the parts with whose sources the set is asked.
func (o *OptOuts) partsOf(seg *schema.Segment) []schema.Part {
	if !o.bySource || len(seg.Parts) == 0 || seg.IsIndex {
		return []schema.Part{{}} // an unknown source depends on the whole set, and so do the many of an index
	}
	return seg.Parts
}

// countsWithoutHidden reports whether only opt-outs tell the rows of the row group apart, as in a count by period. The
// row group is then one row, whose weight leaves out the hidden ones. visible is -1 until they have been marked.
func (r *reader) countsWithoutHidden() (visible int64, counts bool) {
	hidesOptOuts := func(s filterStep) bool { return s.marked != nil && s.marked.hidesOptOuts() }
	step := slices.IndexFunc(r.scan.steps, hidesOptOuts)
	if step < 0 || r.unit.allMatch || !r.scan.infallible || !r.openMarks(step) {
		return 0, false
	}
	r.passed[r.scan.steps[step].conjuncts[0]] = true
	if !r.findVaryingColumn() || r.preAgg.varying >= 0 {
		clear(r.passed)
		return 0, false
	}

	cursor := &r.marks[step]
	rows, pageRows := r.unit.file.RowGroupRows(r.unit.group), int64(r.unit.file.PageRows())
	visible = rows
	for page := int64(0); page < rows; page += pageRows {
		for window := page; window < min(page+pageRows, rows); window += batch.MaxRows {
			hidden, marked := cursor.store.Marks(cursor.key, r.unit.firstRow+window)
			if !marked {
				return -1, true
			}
			visible -= int64(len(hidden))
		}
	}
	return visible, true
}

// appendExcept appends the rows that are not among others. Both ascend.
func appendExcept(dst, rows, others []int32) []int32 {
	for _, other := range others {
		if len(rows) == 0 || other < rows[0] {
			continue
		}
		// Without gaps, row 17 of [12 13 14 ...] is at 5. With gaps it can only come earlier.
		at := min(int(other-rows[0]), len(rows)-1)
		found := rows[at] == other
		if !found {
			at, found = slices.BinarySearch(rows[:at+1], other)
		}
		dst = append(dst, rows[:at]...)
		if rows = rows[at:]; found {
			rows = rows[1:]
		}
	}
	return append(dst, rows...)
}
