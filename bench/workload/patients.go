package workload

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

//go:embed patients.sql
var patients string

//go:embed histories.sql
var histories string

// outerNulls has ClickHouse pad an outer join with NULL, and not with zeros.
const outerNulls = " SETTINGS join_use_nulls = 1"

func respelled(text string) []Query {
	all := queries(text, "", "")
	for i, q := range all {
		all[i].DuckDB = respell(q.DuckDB, DuckDB)
		all[i].ClickHouse = respell(q.ClickHouse, ClickHouse) + outerNulls
	}
	return all
}

// Patients asks what the member of a study asks. Its tables have the columns of the hospitals' files.
func Patients() Suite {
	return Suite{Queries: respelled(patients), Tables: []Table{
		unsorted("labs", `patient VARCHAR, result_id VARCHAR, sample VARCHAR, sex few, born DATE, taken TIMESTAMP,
			reported TIMESTAMP, test few, value DECIMAL(18;4), value__comparator few null, unit few,
			ref_low DECIMAL(18;4), ref_high DECIMAL(18;4)`),
		unsorted("drugs", "patient VARCHAR, drug few, dose INTEGER, given TIMESTAMP"),
		unsorted("stays", `patient VARCHAR, stay VARCHAR, ward few, diagnosis few, admitted TIMESTAMP,
			discharged TIMESTAMP`),
	}}
}

// PatientLists returns the mapping and the opt-outs, as the rivals store them.
func PatientLists() []Table {
	return []Table{
		unsorted("labs_mapping", "test few, unit few, code few, standard_unit few, factor DOUBLE, offset DOUBLE"),
		unsorted("opt_outs", "source VARCHAR, patient VARCHAR"),
	}
}

// Keyed returns how the rivals store a table of Patients: with Assay's virtual columns in place of the number.
func (t Table) Keyed() Table {
	virtual := parseColumns("_source few, _period few, _subject VARCHAR")
	t.Name, t.Columns = "all_"+t.Name, append(virtual, t.Columns[1:]...)
	return t
}

// StudyCohort defines the study's patients, who are about three quarters of all.
const StudyCohort = `{"criteria": [{"table": "labs", "tests": ["CREA", "P-crea"]}]}`

// StudyViews returns the statements that show a rival the rows of the study under Assay's names. They spare it what
// they can: it computes no pseudonym, has one list for the cohort and the opt-outs, and converts in floating point.
func StudyViews(engine string) []string {
	options, list := "", "(SELECT _subject FROM cohort)"
	if engine == ClickHouse {
		options, list = "ENGINE = Set", "cohort"
	}
	statements := []string{
		"CREATE TABLE cohort (_subject VARCHAR) " + options,
		`INSERT INTO cohort SELECT DISTINCT _subject FROM all_labs
		WHERE test IN ('CREA', 'P-crea') AND _subject NOT IN (SELECT source || '/' || patient FROM opt_outs)`,
	}
	for _, t := range Patients().Tables {
		statements = append(statements,
			fmt.Sprintf("CREATE VIEW %s AS SELECT * FROM all_%[1]s WHERE _subject IN %s", t.Name, list))
	}
	return append(statements, StandardView(engine))
}

// AnalystCohort has two criteria, in the codes of the standard view.
const AnalystCohort = `{"criteria": [{"table": "labs", "tests": ["HBA1C"]}, {"table": "labs", "tests": ["CREA"]}]}`

// SortedResults is the part of Patients that needs only the results, which all engines sort by test and time.
func SortedResults() Suite {
	s := Patients()
	s.Tables = s.Tables[:1]
	s.Tables[0].OrderBy = []string{"test", "taken"}
	s.Tables[0].SortsDuckDB = true
	s.Queries = slices.DeleteFunc(s.Queries, func(q Query) bool {
		return q.Name[0] == 'P' && !q.IsAboutHistories() ||
			strings.Contains(q.SQL, "stays") || strings.Contains(q.SQL, "drugs")
	})
	s.Queries = append(s.Queries, respelled(histories)...)
	return s
}

// IsAboutHistories reports whether a query of SortedResults is also measured at a tenth of the rows and of its memory.
func (q Query) IsAboutHistories() bool { return q.Name[0] == 'H' || q.Name == "P05" || q.Name == "P06" }

// AnalystViews is StudyViews for SortedResults, whose reader sees all who have not opted out.
func AnalystViews(engine string) []string {
	return []string{
		`CREATE VIEW labs AS SELECT * FROM all_labs
		WHERE _subject NOT IN (SELECT source || '/' || patient FROM opt_outs)`,
		StandardView(engine),
	}
}

// StandardView returns the statement that gives a rival labs_standard, over labs and labs_mapping.
func StandardView(engine string) string {
	settings := ""
	if engine == ClickHouse {
		settings = outerNulls
	}
	var delivered []string
	for _, c := range Patients().Tables[0].Keyed().Columns {
		delivered = append(delivered, fmt.Sprintf("r.%s AS %[1]s", c.Name))
	}
	return "CREATE VIEW labs_standard AS SELECT " + strings.Join(delivered, ", ") + `,
		m.code AS code_std, m.standard_unit AS unit_std, CAST(r.value AS DOUBLE) * m.factor + m."offset" AS value_std,
		COALESCE(m.code, r.test) AS code_best, COALESCE(m.standard_unit, r.unit) AS unit_best,
		CAST(r.value AS DOUBLE) * COALESCE(m.factor, 1) + COALESCE(m."offset", 0) AS value_best
		FROM labs r LEFT JOIN labs_mapping m ON m.test = r.test AND m.unit = r.unit` + settings
}
