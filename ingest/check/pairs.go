package check

import (
	"github.com/assaydb/assay/storage/batch"
)

// pairs samples which patients, tests and units occur together in the rows that this node converts. It never leaves the
// load, since it holds identifiers.
type pairs struct {
	rows            int
	patients, tests valueUnits
}

// valueUnits counts the values of a column, and how well each predicts the unit of its row.
type valueUnits struct {
	rows       map[string]int
	firstUnit  map[string]string
	otherUnits int // rows whose unit differs from the first one of their value
}

// The sample has the first rows of a file, and then every so many, since a file may be sorted by patient or test.
const (
	pairsHead    = 1024
	pairsStep    = 61
	pairsMaxRows = 4096
)

// addPairs samples a batch whose first row has the index r.rows.
func (r *Roles) addPairs(b *batch.Batch) {
	cell := func(ordinal, row int) string {
		if ordinal < 0 || b.Cols[ordinal].IsNull(row) {
			return ""
		}
		return b.Cols[ordinal].Value(row).String()
	}
	p := &r.pairs
	for row := 0; row < b.Len && p.rows < pairsMaxRows && r.patient >= 0; row++ {
		if index := r.rows + int64(row); index < pairsHead || index%pairsStep == 0 {
			unit := cell(r.unit, row)
			p.rows++
			p.patients.add(cell(r.patient, row), unit)
			p.tests.add(cell(r.test, row), unit)
		}
	}
}

func (v *valueUnits) add(value, unit string) {
	const maxBytes = 200
	if value == "" || len(value)+len(unit) > maxBytes {
		return
	}
	if v.rows == nil {
		v.rows, v.firstUnit = map[string]int{}, map[string]string{}
	}
	v.rows[value]++

	switch first := v.firstUnit[value]; {
	case first == "":
		v.firstUnit[value] = unit
	case unit != "" && unit != first:
		v.otherUnits++
	}
}

// rowsAmong counts the sampled rows that have one of some values.
func (v *valueUnits) rowsAmong(values map[string]bool) (n int) {
	for value, rows := range v.rows {
		if values[value] {
			n += rows
		}
	}
	return n
}

// rowsPerPatient returns how many rows a patient has on average, or 1 if that is unknown.
func (r *Roles) rowsPerPatient() float64 {
	if r == nil || len(r.pairs.patients.rows) == 0 {
		return 1
	}
	return float64(r.pairs.rows) / float64(len(r.pairs.patients.rows))
}
