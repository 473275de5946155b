package groupkey

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// maxEntryGroups is the size of the largest dictionary whose entries recur often enough to remember their groups.
const maxEntryGroups = 1 << 12

// entryGroups remembers the group of each dictionary entry, if a single column is the key. That is the commonest
// GROUP BY, and a row then costs one array access.
type entryGroups struct {
	dict   *batch.Dictionary
	groups []int32 // by code, and last for NULL; -1 until a row has had it

	codes, unknown, rows, ids []int32 // scratch
}

func (e *entryGroups) bytes() int64 {
	return int64(4 * (cap(e.groups) + cap(e.codes) + cap(e.unknown) + cap(e.rows) + cap(e.ids)))
}

// load returns the codes of the listed rows, with one more for NULL.
func (e *entryGroups) load(v *batch.Vector, sel []int32, n int) []int32 {
	null := int32(v.Dict.Values.Len)
	if e.dict != v.Dict {
		wayEntryGroups.Hit()
		e.dict, e.groups = v.Dict, accum.Resize(e.groups, int(null)+1)
		kernel.Fill(e.groups, -1)
	}
	if sel == nil && v.Valid == nil {
		return v.Codes[:n]
	}

	e.codes = accum.Resize(e.codes, n)
	codes, rows := e.codes, listRows(sel, n)
	if v.Valid == nil {
		batch.Take(codes, v.Codes, rows)
		return codes
	}
	all, valid := v.Codes[:v.Len], v.Valid[:v.Len]
	for i, row := range rows {
		codes[i] = null + (all[row]-null)*int32(valid[row])
	}
	return codes
}

// internEntries is Intern for one dictionary column. It interns only the first row of each entry.
func (t *codedTable) internEntries(dst []int32, cols []*batch.Vector, sel []int32) Table {
	e := &t.entries
	codes := e.load(cols[0], sel, len(dst))
	kernel.Translate(dst, e.groups, codes)
	if _, largest := kernel.Bounds(view[uint32](dst)); largest <= math.MaxInt32 {
		return t
	}

	e.unknown, e.rows = e.unknown[:0], e.rows[:0]
	for i, row := range listRows(sel, len(dst)) {
		if code := codes[i]; e.groups[code] == -1 {
			e.groups[code] = -2 // listed once
			e.unknown, e.rows = append(e.unknown, code), append(e.rows, row)
		}
	}
	e.ids = accum.Resize(e.ids, len(e.rows))
	next := t.internRows(e.ids, cols, e.rows)
	for i, code := range e.unknown {
		e.groups[code] = e.ids[i]
	}
	kernel.Translate(dst, e.groups, codes)
	return next
}
