package cohort

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// chooseIndex finds the step that has the index events. index may be nil.
func (p *Plan) chooseIndex(index *Index) error {
	for _, step := range stepsOf(p.criteria) {
		for _, s := range step {
			if s.usesIndex && p.index == nil {
				return errBad("criterion %d: an age at the index event needs that event in an earlier step", s.number)
			}
		}
		if index != nil && slices.ContainsFunc(step, func(s *selection) bool { return s.number == index.Criterion }) {
			p.index, p.indexIsLast = step, index.Last
		}
	}
	if index != nil && (p.index == nil || slices.ContainsFunc(p.index, excludes)) {
		return errBad("the index event must be of a criterion that patients have, and so must its alternatives")
	}

	for _, s := range p.index {
		if err := s.needTime(); err != nil {
			return err
		}
	}
	return nil
}

// indexType is DATE if any of the events has no time of day.
func (p *Plan) indexType() schema.Type {
	if slices.ContainsFunc(p.index, func(s *selection) bool { return s.onlyDays }) {
		return schema.TypeDate
	}
	return schema.TypeTimestamp
}

// indexDefinition returns index_events for a WITH. A row counts only if its patient meets its whole criterion.
func (p *Plan) indexDefinition() string {
	taken, extreme := "taken", "MIN"
	if p.indexType() == schema.TypeDate {
		taken = "DATE(taken) AS taken"
	}
	if p.indexIsLast {
		extreme = "MAX"
	}

	var rows []string
	for _, s := range p.index {
		query := fmt.Sprintf("SELECT person, %s FROM rows_%d", taken, s.number)
		if s.Times > 1 || s.DaysApart > 0 {
			query += " WHERE person IN (" + patientsOf(s) + ")"
		}
		rows = append(rows, query)
	}
	return fmt.Sprintf("index_events AS (\n  SELECT person AS _person, %s(taken) AS _index\n  FROM (%s) AS qualifying "+
		"GROUP BY person\n)", extreme, strings.Join(rows, "\n    UNION ALL "))
}

func (p *Plan) indexSQL() string {
	return p.with() + "SELECT _person, _index FROM index_events WHERE _person IN (SELECT person " +
		p.remaining(len(p.criteria)) + ")"
}
