package cohort

import (
	"fmt"
	"slices"
	"strings"
)

// TallyTable has a row for each patient who has the rows of any criterion, and says of which.
const TallyTable = "_tally"

// Tally is the parts of a statement that evaluates each criterion once, however many counts it takes.
type Tally struct {
	With string // the WITH that defines TallyTable
	// Counts are aggregates over TallyTable: how many patients remain after each criterion. An alternative can raise
	// that number.
	Counts []string
	// Patients is the query for the _subject of each of the cohort's patients.
	Patients string
}

// Tally returns the SQL for counting the cohort.
func (p *Plan) Tally() Tally {
	var found, flags []string
	add := func(number int, from string) {
		found = append(found, fmt.Sprintf("SELECT person, %d AS criterion FROM %s", number, from))
		flags = append(flags, fmt.Sprintf("MAX(IF(criterion = %d, 1, 0)) AS has_%[1]d", number))
	}
	if slices.ContainsFunc(stepsOf(p.criteria)[0], excludes) {
		add(0, "("+p.population()+") AS everybody")
	}

	var t Tally
	for _, s := range p.criteria {
		add(s.number, fmt.Sprint("patients_", s.number))
		t.Counts = append(t.Counts, "COUNT(IF("+p.meetsFirst(s.number)+", 1, NULL))")
	}
	t.With = fmt.Sprintf("%s, %s AS (\n  SELECT person, %s\n  FROM (%s) AS found GROUP BY person\n)\n",
		p.with(), TallyTable, strings.Join(flags, ", "), strings.Join(found, " UNION ALL "))
	t.Patients = "SELECT person FROM " + TallyTable + " WHERE " + p.meetsFirst(len(p.criteria))
	return t
}

// meetsFirst returns the condition on TallyTable for the patients who meet the first n criteria.
func (p *Plan) meetsFirst(n int) string {
	steps := stepsOf(p.criteria[:n])
	var all []string
	if slices.ContainsFunc(steps[0], excludes) { // a later criterion's table may have further patients
		all = append(all, "has_0 = 1")
	}
	for _, step := range steps {
		var alternatives []string
		for _, s := range step {
			wanted := 1
			if s.Without {
				wanted = 0
			}
			alternatives = append(alternatives, fmt.Sprintf("has_%d = %d", s.number, wanted))
		}
		all = append(all, "("+strings.Join(alternatives, " OR ")+")")
	}
	return strings.Join(all, " AND ")
}
