package workload

import (
	_ "embed"
	"regexp"
)

//go:embed analyst_tuned.sql
var tunedQuestions string

//go:embed analyst_unseen.sql
var unseenQuestions string

// Analyst asks the table of SortedResults what analysts ask of a year's results: the questions that have guided tuning,
// or the others.
func Analyst(tuned bool) Suite {
	all := respelled(unseenQuestions)
	if tuned {
		all = respelled(tunedQuestions)
	}
	for i := range all {
		all[i].ClickHouse = divisor.ReplaceAllString(all[i].ClickHouse, " / toFloat64($1)")
	}
	return Suite{Tables: SortedResults().Tables, Queries: all}
}

// divisor matches a column after a slash. ClickHouse would cut a quotient of decimals to the dividend's scale.
var divisor = regexp.MustCompile(` / ([a-z][a-z_.]*)\b`)
