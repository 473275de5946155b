package distinct

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// lastValues drops the rows that repeat the value which their group has had last. Most small groups have a single
// value, as a patient has one date of birth, and their sets would otherwise grow with each row.
type lastValues struct {
	words []uint64 // by group; 0 for none
	out   accum.Rows
}

// minScatteredGroups is the number of groups from which their sets are small and far apart.
const minScatteredGroups = 64

func (l *lastValues) bytes() int64 { return int64(8*cap(l.words) + 8*cap(l.out.Sel)) }

// changed returns the rows that may be new.
func (l *lastValues) changed(r *accum.Rows, v *batch.Vector, groups int) *accum.Rows {
	class := v.Type.Class()
	if r.Groups == nil || groups < minScatteredGroups || v.Enc != batch.Flat ||
		class != schema.ClassInt64 && class != schema.ClassBytes {
		return r
	}

	l.words = accum.Grow(l.words, groups)
	sel, groupOf, n := accum.Resize(l.out.Sel, r.Len), accum.Resize(l.out.Groups, r.Len), 0
	for k, g := range r.Groups[:r.Len] {
		row := r.Row(k)
		var word uint64
		switch {
		case v.Valid != nil && v.Valid[row] == 0:
			continue
		case class == schema.ClassInt64:
			word = uint64(v.I[row]) ^ 1<<63
		default:
			word = shortText(v.Data[v.Off[row]:v.Off[row+1]])
		}
		if sel[n], groupOf[n] = int32(row), g; word == 0 || word != l.words[g] {
			n++
		}
		l.words[g] = word
	}
	l.out = accum.Rows{Len: n, Sel: sel[:n], Groups: groupOf[:n]}
	return &l.out
}

// shortText returns a word that identifies a text of up to seven bytes, and 0 for a longer one.
func shortText(text []byte) uint64 {
	if len(text) >= 8 {
		return 0
	}
	word := uint64(1)
	for _, c := range text {
		word = word<<8 | uint64(c)
	}
	return word
}
