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
	values     map[string]*valueRows
	otherUnits int // rows whose unit differs from the first one of their value
}

type valueRows struct {
	rows      int
	firstUnit string
}

// The sample has the first rows of a file, and then every so many, since a file may be sorted by patient or test.
const (
	pairsHead    = 1024
	pairsStep    = 61
	pairsMaxRows = 4096
)

// addPairs samples a batch whose first row has the index r.rows.
func (r *Roles) addPairs(b *batch.Batch) {
	cell := func(ordinal, row int) []byte {
		switch {
		case ordinal < 0 || b.Cols[ordinal].IsNull(row):
			return nil
		case b.Cols[ordinal].Type.IsText():
			return b.Cols[ordinal].Bytes(row)
		}
		return []byte(b.Cols[ordinal].Value(row).String())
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

func (v *valueUnits) add(value, unit []byte) {
	const maxBytes = 200
	if len(value) == 0 || len(value)+len(unit) > maxBytes {
		return
	}
	if v.values == nil {
		v.values = map[string]*valueRows{}
	}
	seen := v.values[string(value)]
	if seen == nil {
		seen = &valueRows{}
		v.values[string(value)] = seen
	}
	seen.rows++

	switch {
	case seen.firstUnit == "":
		seen.firstUnit = string(unit)
	case len(unit) > 0 && string(unit) != seen.firstUnit:
		v.otherUnits++
	}
}

// rowsAmong counts the sampled rows that have one of some values.
func (v *valueUnits) rowsAmong(values map[string]bool) (n int) {
	for value, seen := range v.values {
		if values[value] {
			n += seen.rows
		}
	}
	return n
}

// rowsPerPatient returns how many rows the patient of an average row has, or 1 if that is unknown. Unlike the plain
// mean, it grows when a few patients bring most rows.
func (r *Roles) rowsPerPatient() float64 {
	if r == nil || len(r.pairs.patients.values) == 0 {
		return 1
	}
	squares := 0
	for _, patient := range r.pairs.patients.values {
		squares += patient.rows * patient.rows
	}
	return float64(squares) / float64(r.pairs.rows)
}

// hasFewPatients is false if the number of patients is unknown.
func (r *Roles) hasFewPatients() bool {
	return r != nil && r.patient >= 0 && len(r.pairs.patients.values) < manyCodes
}
