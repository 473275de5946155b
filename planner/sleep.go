package planner

import (
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// withoutSleep replaces each item SLEEP(x) of a SELECT without tables by its result, 0, and returns the arguments.
// Clients test timeouts with it. Anywhere else it would hold an admission permit, and the binder refuses it.
func withoutSleep(query sqlparse.Query) (_ sqlparse.Query, seconds []sqlparse.Expr) {
	q, ok := query.(*sqlparse.Select)
	if !ok || len(q.From) > 0 || q.Where != nil {
		return query, nil
	}

	out := *q
	out.Items = slices.Clone(q.Items)
	for i, item := range q.Items {
		call, ok := item.Expr.(*sqlparse.Call)
		if !ok || call.Name != "sleep" || len(call.Args) != 1 {
			continue
		}
		if _, subqueries := sqlparse.References(call); !subqueries {
			seconds = append(seconds, call.Args[0])
			out.Items[i].Expr = &sqlparse.Literal{Pos: call.Pos, Kind: sqlparse.IntegerLiteral, Text: "0"}
		}
	}
	return &out, seconds
}

// sleep waits for each number of seconds, or until the statement is cancelled.
func (s *execution) sleep(list []sqlparse.Expr) error {
	values, err := s.evalExprs("SLEEP", list)
	if err != nil || s.req.DryRun {
		return err
	}

	for i, v := range values {
		seconds, err := strconv.ParseFloat(v.String(), 64)
		if err != nil || seconds < 0 {
			return s.errorf(list[i].Position(), errs.Meaning, "bad-argument", 1210,
				"SLEEP needs a number of seconds that is not negative")
		}

		seconds = min(seconds, 2*s.limits.Timeout.Seconds()) // avoids overflow; the timeout comes first
		select {
		case <-time.After(time.Duration(seconds * float64(time.Second))):
		case <-s.ctx.Done():
			return s.ctx.Err()
		}
	}
	return nil
}
