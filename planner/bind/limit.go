package bind

import (
	"strconv"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// evalLimit evaluates LIMIT and OFFSET; a count of -1 means none.
func (s *session) evalLimit(l *sqlparse.Limit) (count, offset int64, err error) {
	if l == nil {
		return -1, 0, nil
	}
	if count, err = s.limitValue(l.Count, "LIMIT"); err != nil || l.Offset == nil {
		return count, 0, err
	}
	offset, err = s.limitValue(l.Offset, "OFFSET")
	return count, offset, err
}

func (s *session) limitValue(e sqlparse.Expr, what string) (int64, error) {
	var text string
	switch e := e.(type) {
	case *sqlparse.Literal:
		if e.Kind == sqlparse.IntegerLiteral {
			text = e.Text
		}
	case *sqlparse.Param:
		v, err := s.paramValueOf(e)
		if err != nil {
			return 0, err
		}
		if text = v.String(); v.Null && s.missing != nil {
			text = "0"
		}
	}

	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, s.report.Errorf(e.Position(), errs.Meaning, "bad-limit", 1064, "%s must be a non-negative integer",
			what)
	}

	// MySQL's idiom for "no limit" is 18446744073709551615. Clamp it so that count plus offset cannot overflow.
	const maxLimit = 1 << 61
	return int64(min(n, maxLimit)), nil
}

// concatLimit returns LIMIT and OFFSET of GROUP_CONCAT as the parameters that precede its separator.
func (s *session) concatLimit(call *sqlparse.Call) ([]schema.Value, error) {
	count, offset, err := s.evalLimit(call.Limit)
	return []schema.Value{schema.IntValue(schema.TypeInt64, count), schema.IntValue(schema.TypeInt64, offset)}, err
}
