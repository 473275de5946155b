package study

import (
	"context"
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

// countQuery is some counts over the same rows, and their results.
type countQuery struct {
	counts   []string // aggregates
	from     string   // with its WHERE
	bySource bool

	total    []int64 // over all hospitals, which may share patients
	sources  []sourceCounts
	warnings []planner.Warning
}

type sourceCounts struct {
	source string
	counts []int64
}

// sql returns a branch of a UNION. Its columns are the branch's number, whether the row is the total, its source, and
// width counts.
func (q *countQuery) sql(number, width int) string {
	counts := strings.Join(q.counts, ", ") + strings.Repeat(", 0", width-len(q.counts))
	if q.bySource {
		return fmt.Sprintf("SELECT %d, GROUPING(_source), _source, %s%s GROUP BY ROLLUP(_source)",
			number, counts, q.from)
	}
	return fmt.Sprintf("SELECT %d, 1, '', %s%s", number, counts, q.from)
}

// countTogether answers the queries with one statement. They thus count the rows of one moment, and the planner
// computes their common WITH once.
func (s Studies) countTogether(ctx context.Context, with string, queries ...*countQuery) error {
	width := 0
	for _, q := range queries {
		width = max(width, len(q.counts))
	}
	var branches []string
	for i, q := range queries {
		branches = append(branches, q.sql(i, width))
	}
	sql := with + strings.Join(branches, "\nUNION ALL ") + "\nORDER BY 3"
	rows, warnings, err := s.Run.Rows(ctx, &planner.Request{SQL: sql, ReadOnly: true, Accept: settledDoubts})

	// Each half may be within the limits of a statement, although the whole is not.
	exceedsLimit := errs.Is(err, errs.TooLarge) || errs.Is(err, errs.Limit) || errs.Is(err, errs.Timeout)
	if half := len(queries) / 2; exceedsLimit && half > 0 {
		if err := s.countTogether(ctx, with, queries[:half]...); err != nil {
			return err
		}
		return s.countTogether(ctx, with, queries[half:]...)
	}
	if err != nil {
		return withoutSQL(err)
	}

	for _, q := range queries {
		q.total, q.warnings = make([]int64, len(q.counts)), warnings
	}
	for _, row := range rows {
		q, isTotal := queries[row[0].I], row[1].I != 0
		var counts []int64
		for _, n := range row[3:][:len(q.counts)] {
			counts = append(counts, n.I)
		}
		if isTotal {
			q.total = counts
		} else {
			q.sources = append(q.sources, sourceCounts{row[2].S, counts})
		}
	}
	return nil
}
