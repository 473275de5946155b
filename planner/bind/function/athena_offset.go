package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

// In Trino, FROM_ISO8601_TIMESTAMP keeps the offset of its text, and 2024-03-10T22:00-05:00 is on 10 March. There is no
// such type here. But what reads the call needs either the clock or the instant, and renames it to say which. A call
// that keeps its name gives the instant, with a warning.
const (
	isoTimestamp = "from_iso8601_timestamp"
	isoClock     = isoTimestamp + " clock"
	isoInstant   = isoTimestamp + " instant"
)

var (
	clockReaders = append(strings.Fields(`date extract year quarter month week_of_year day hour minute second
		millisecond date_format format_datetime last_day_of_month`), athenaFields...)
	instantReaders = append(strings.Fields("= <> < <= > >= <=> between to_unixtime date_diff count"),
		"at time zone", "is null")
	// offsetKeepers return a time with the offset of their argument.
	offsetKeepers = strings.Fields("date_trunc date_add date_sub timestampadd try coalesce")
)

// ReadOffsets returns a call whose arguments say what it needs of an ISO timestamp.
func ReadOffsets(e *sqlparse.Call) *sqlparse.Call {
	switch {
	case e.Athena && slices.Contains(clockReaders, e.Name):
		return renameWithin(e, isoClock)
	case slices.Contains(instantReaders, e.Name):
		return renameWithin(e, isoInstant)
	}
	return e
}

// CastOperand is ReadOffsets for a cast, and returns its operand.
func CastOperand(e *sqlparse.Cast) sqlparse.Expr {
	if name, _, _ := strings.Cut(e.Type, "("); e.Athena && (name == "DATE" || name == "TIME" || name == "TIMESTAMP") {
		return renameISO(e.Operand, isoClock)
	}
	return e.Operand
}

func renameISO(e sqlparse.Expr, to string) sqlparse.Expr {
	switch call, ok := e.(*sqlparse.Call); {
	case !ok, call.Name == "date_trunc" && to == isoInstant: // that would need both
	case call.Name == isoTimestamp && len(call.Args) == 1:
		out := *call
		out.Name = to
		return &out
	case slices.Contains(offsetKeepers, call.Name):
		return renameWithin(call, to)
	}
	return e
}

func renameWithin(e *sqlparse.Call, to string) *sqlparse.Call {
	for i, arg := range e.Args {
		if renamed := renameISO(arg, to); renamed != arg {
			e = new(*e)
			e.Args = slices.Replace(slices.Clone(e.Args), i, i+1, renamed)
		}
	}
	return e
}

// withoutOffset removes the offset after the time of day.
const withoutOffset = `REGEXP_REPLACE(x, '([T ][0-9:.,]+)(Z|[-+][0-9:]+)$', '$1')`

// wholeDate completes 2024 and 2024-03, which FHIR allows for a date.
const wholeDate = `IF(LENGTH(x) = 4, CONCAT(x, '-01-01'), IF(LENGTH(x) = 7, CONCAT(x, '-01'), x))`

func (b *Binder) bindISOTimestamp(e *sqlparse.Call, text expr.Expr) (_ expr.Expr, err error) {
	x := []string{"x"}
	if e.Athena && text.Type().IsText() {
		if text, err = b.expandSQL(wholeDate, x, text); err != nil {
			return nil, err
		}
	}
	clock, err := b.expandSQL("TIMESTAMP("+withoutOffset+")", x, text)
	if err != nil || e.Name == isoClock {
		return clock, err
	}

	instant, err := expr.NewCall("timestamp", text)
	if env := b.env.InTry(); err == nil && e.Name == isoTimestamp &&
		!expr.Equal(expr.Fold(instant, env), expr.Fold(clock, env)) {
		b.report.WarnOnce(e.Pos, "offset-dropped", "FROM_ISO8601_TIMESTAMP gives an instant, whose day and hour are "+
			"those of the query's time zone; for those of the text, CAST the call AS TIMESTAMP, with dialect=athena")
	}
	return instant, err
}
