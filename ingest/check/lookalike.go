package check

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/storage/batch"
)

// lookalike says how much the first rows of a text column look like patients' numbers.
type lookalike struct {
	ordinal  int
	filled   int
	numbers  int // cells that are written like a patient's number
	copies   int // cells that are the patient of their row
	distinct []uint64
}

const lookalikeRows = 128

// newLookalikes returns the patient's column, followed by the text columns that have no business with such numbers.
func (r *Roles) newLookalikes(fields []int) []*lookalike {
	t := r.table
	if r.patient < 0 || fields[r.patient] < 0 || !t.Columns[r.patient].Type.IsText() {
		return nil
	}
	all := []*lookalike{{ordinal: r.patient}}
	for i, c := range t.Columns {
		isNumbered := slices.Contains(t.KeyOrdinals(), i) || identifierName.MatchString(c.Name) ||
			meaning.Names(c.Name, meaning.SampleID) || meaning.Names(c.Name, meaning.Patient)
		hasRole := i == r.test || i == r.unit
		if i != r.patient && fields[i] >= 0 && c.Type.IsText() && (hasRole || !isNumbered) {
			all = append(all, &lookalike{ordinal: i})
		}
	}
	return all
}

func (r *Roles) addLookalikes(b *batch.Batch) {
	rows := int(min(int64(b.Len), max(lookalikeRows-r.rows, 0)))
	for _, l := range r.lookalikes {
		v, patients := b.Cols[l.ordinal], b.Cols[r.patient]
		for row := range rows {
			if v.IsNull(row) {
				continue
			}
			cell := v.Bytes(row)
			l.filled++
			if looksLikePatient(cell) {
				l.numbers++
			}
			if len(cell) > 3 && !patients.IsNull(row) && bytes.Equal(cell, patients.Bytes(row)) {
				l.copies++
			}
			if hash := xxh3.Hash(cell); !slices.Contains(l.distinct, hash) {
				l.distinct = append(l.distinct, hash)
			}
		}
	}
}

var loincCode = regexp.MustCompile(`^\d{1,5}-\d$`)

// looksLikePatient accepts 004117, P7 and 9f86d081, but not GLU, HbA1c, 10^9/L or the test 2345-7.
func looksLikePatient(cell []byte) bool {
	digits := 0
	for _, c := range cell {
		if c-'0' <= 9 {
			digits++
		}
	}
	if digits == 0 || bytes.ContainsAny(cell, " ^*%:") {
		return false
	}
	endsWithDigit := cell[len(cell)-1]-'0' <= 9
	isLOINC := len(cell) > 2 && cell[len(cell)-2] == '-' && loincCode.Match(cell)
	return (digits >= 3 || endsWithDigit) && !isLOINC
}

// likeliestPatients returns a column that repeats the patients, or that looks like patients while their own column does
// not. It returns -1 if there is none.
func (r *Roles) likeliestPatients() (ordinal int, reason string) {
	if len(r.lookalikes) == 0 || r.lookalikes[0].filled == 0 {
		return -1, ""
	}
	own, others := r.lookalikes[0], r.lookalikes[1:]

	var best *lookalike
	for _, l := range others {
		if 2*l.copies > own.filled {
			return l.ordinal, "the two are equal in most rows"
		}
		// A file that is sorted by patient has many tests and few patients in its first rows.
		isPlausible := 10*l.numbers >= 9*own.filled && len(l.distinct) >= max(len(own.distinct)/4, 2)
		if isPlausible && (best == nil || len(l.distinct) > len(best.distinct)) {
			best = l
		}
	}
	if best == nil || 2*own.numbers >= own.filled {
		return -1, ""
	}
	return best.ordinal, "it looks like patients' numbers, and the patients' own column does not"
}
