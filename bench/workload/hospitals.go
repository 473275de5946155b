package workload

import (
	_ "embed"
	"strings"
	"time"
)

//go:embed hospitals.sql
var analystQuestions string

// Hospitals asks ordinary questions of the table of SortedResults, whose last month begins at lastMonth.
func Hospitals(lastMonth time.Time) Suite {
	dates := strings.NewReplacer(
		"{last}", lastMonth.Format(time.DateOnly), "{recent}", lastMonth.AddDate(0, -2, 0).Format(time.DateOnly))
	return Suite{Tables: SortedResults().Tables, Queries: respelled(dates.Replace(analystQuestions))}
}
