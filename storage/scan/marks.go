package scan

import (
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/segment"
)

// Three tests of a patient cost more than most queries do, and every reader of a protected table repeats them: whether
// a row is opted out, is in a cohort, or has a given pseudonym. So the page cache keeps marks beside the identifiers,
// from which later scans answer them. The marks of opt-outs outlast those pages, changes at other sources, and a
// restart (marks_saved.go).

// markedTest is such a step. It is immutable.
type markedTest interface {
	// call returns the costly part. Its first operand reads the identifier, and its last is a constant text.
	call() *expr.Call
	// mark derives the marks of a window from that part's value in each row.
	mark(values *batch.Vector) []int32
	// narrow appends those of some rows that may pass, and reports whether they are sure to.
	narrow(dst, rows, marks []int32) (_ []int32, exact bool)
}

// asMarkedTest returns nil for any other conjunct.
func asMarkedTest(e expr.Expr) markedTest {
	if test := asOptOutTest(e); test != nil {
		return test
	}
	if member := costlyCall(e, expr.InCohort); member != nil {
		return cohortTest{member}
	}
	return asPseudonymTest(e)
}

// costlyCall returns e if it calls the named function as markedTest.call requires, and otherwise nil.
func costlyCall(e expr.Expr, name string) *expr.Call {
	call, ok := e.(*expr.Call)
	if !ok || call.Name != name || len(expr.Columns(call.Operands[0])) == 0 || !expr.Infallible(call) {
		return nil
	}
	if last, ok := call.Operands[len(call.Operands)-1].(*expr.Literal); !ok || last.Value.Null {
		return nil
	}
	return call
}

// markedStep is a markedTest within one scan.
type markedStep struct {
	markedTest
	identifier int      // ordinal of the column that keeps the marks
	plain      bool     // the test takes that column as it is, and so in any encoding
	meaning    []byte   // equal in all scans that compute the same marks
	optOuts    *OptOuts // if set, meaning leaves the set out
}

func (s *tableScan) newMarkedStep(e expr.Expr) *markedStep {
	test := asMarkedTest(e)
	if test == nil {
		return nil
	}
	operands := test.call().Operands
	byID := func(a, b int) int { return int(s.columns[a].id) - int(s.columns[b].id) } // virtual columns come last
	m := &markedStep{markedTest: test, identifier: slices.MinFunc(expr.Columns(operands[0]), byID)}
	_, m.plain = operands[0].(*expr.Column)

	last := len(operands) - 1
	m.meaning = fmt.Append(nil, test.call().Name)
	for _, k := range expr.Columns(test.call()) {
		if s.columns[k].typ.IsTemporal() { // the text of a time depends on the zone
			m.meaning = fmt.Append(m.meaning, s.zone)
		}
	}
	if m.optOuts = OptOutsIn(test.call(), s.req.Columns); m.optOuts == nil {
		m.meaning = fmt.Append(m.meaning, xxh3.HashString128(operands[last].(*expr.Literal).Value.S))
	}
	for _, operand := range operands[:last] {
		withoutOrdinals := expr.Remap(operand, func(k int) int {
			m.meaning = fmt.Appendf(m.meaning, "%d,", s.columns[k].id)
			return 0
		})
		m.meaning = expr.Append(m.meaning, withoutOrdinals)
	}
	return m
}

// meaningIn adds the sources of a segment, which come from the catalog and not from its file. An index stores its own.
func (m *markedStep) meaningIn(f *segmentFile) []byte {
	text := slices.Clone(m.meaning)
	if f.seg.IsIndex {
		return text
	}
	for i := range f.seg.Parts {
		text = append(append(text, f.seg.Parts[i].Source...), 0)
	}
	return text
}

// keyIn identifies the step's marks in a segment.
func (m *markedStep) keyIn(f *segmentFile) segment.MarkKey {
	text := m.meaningIn(f)
	if m.optOuts != nil {
		text = m.optOuts.AppendState(text, f.seg)
	}
	return xxh3.Hash128(text).Bytes()
}

// markCursor is a reader's state for one markedStep.
type markCursor struct {
	file     *segmentFile
	key      segment.MarkKey
	unit     *workUnit
	store    segment.MarkStore // of unit, or of file for opt-outs
	hasStore bool
	costly   *expr.Program // compiled on demand
	sel      []int32
}

// openMarks points the cursor of a marked step at the current row group, and reports whether that can have marks.
func (r *reader) openMarks(step int) bool {
	m, cursor := r.scan.steps[step].marked, &r.marks[step]
	source := r.sources[m.identifier]
	if !source.stored {
		return false
	}
	if cursor.file != r.unit.file {
		cursor.file, cursor.key = r.unit.file, m.keyIn(r.unit.file)
		if m.hidesOptOuts() {
			r.openHiddenRows(m, cursor, &source.chunk)
		}
	}
	if cursor.unit != r.unit && !m.hidesOptOuts() {
		cursor.unit = r.unit
		cursor.store, cursor.hasStore = source.chunk.MarkStore()
	}
	return cursor.hasStore
}

// narrowByMarks applies the marks of a step to rows [lo, hi) of the page, and reports whether that settles it. The
// identifiers are decoded only to compute marks.
func (r *reader) narrowByMarks(step, lo, hi int, sel []int32) (_ []int32, settled bool, _ error) {
	m, cursor := r.scan.steps[step].marked, &r.marks[step]
	if m == nil || r.preAgg.state != emitRows || !r.openMarks(step) {
		return sel, false, nil
	}
	rows, window := sel, r.firstRow()+int64(lo)
	if rows == nil {
		rows = kernel.FirstRows(hi - lo)
	}

	marks, ok := cursor.store.Marks(cursor.key, window)
	if !ok {
		if !cursor.store.EarnsMarks(cursor.key, window, len(rows), (hi-lo)/sparseDivisor) {
			return sel, false, nil
		}
		if err := r.materializeStep(step, lo, hi); err != nil {
			return nil, false, err
		}
		if marks, ok = r.computeMarks(m, cursor, hi-lo); !ok {
			return sel, false, nil
		}
		cursor.store.Mark(cursor.key, window, marks)
	}
	cursor.sel, settled = m.narrow(cursor.sel[:0], rows, marks)
	return cursor.sel, settled || len(cursor.sel) == 0, nil
}

// A window is marked once all scans together have asked about one of its rows in sparseDivisor.
const sparseDivisor = 8

// computeMarks leaves an error to the step itself.
func (r *reader) computeMarks(m *markedStep, cursor *markCursor, rows int) ([]int32, bool) {
	if cursor.costly == nil {
		cursor.costly, _ = expr.Compile(m.call(), r.env) // it has compiled as a part of its step
	}
	values, err := cursor.costly.Eval(&batch.Batch{Cols: r.cols, Len: rows})
	if err != nil {
		return nil, false
	}
	return m.mark(values), true
}

// filtersOnText reports whether the predicate reads a column and cannot take it as batch.Numbered.
func (s *tableScan) filtersOnText(column int) bool {
	return slices.ContainsFunc(s.steps, func(step filterStep) bool {
		anyEncoding := step.marked != nil && step.marked.plain && step.marked.identifier == column
		return slices.Contains(step.columns, column) && !anyEncoding
	})
}
