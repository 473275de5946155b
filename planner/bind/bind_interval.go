package bind

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// temporalArgument lets the aggregates of numbers take an interval, as microseconds; intervalResult converts back.
// For dates and times it says what to write.
func (b *Binder) temporalArgument(call *sqlparse.Call, name string, values []expr.Expr) (err error) {
	quantile := name == "median" || name == "percentile_cont"
	if len(values) != 1 || !quantile && name != "sum" && name != "avg" && !strings.HasPrefix(name, "stddev") {
		return nil
	}

	var hint string
	switch k := values[0].Type().Kind; {
	case k == schema.Interval:
		if b.overIntervals == nil {
			b.overIntervals = map[*sqlparse.Call]bool{}
		}
		b.overIntervals[call] = true
		values[0], err = expr.NewCall("interval_part", textLiteral("length"), values[0])
		return err
	case k == schema.MonthInterval:
		hint = "write %[1]s(b - a), or %[1]s(EXTRACT(YEAR FROM AGE(b, a))): months differ in length"
	case k == schema.Date:
		hint = "write FROM_DAYS(%[1]s(TO_DAYS(x))), or %[1]s(DATEDIFF(b, a)) for days between dates"
	case k == schema.Timestamp && !quantile:
		hint = "write FROM_UNIXTIME(%[1]s(UNIX_TIMESTAMP(x))), or %[1]s(b - a) for the time between two"
	case k == schema.Time && !quantile:
		hint = "write SEC_TO_TIME(%[1]s(TIME_TO_SEC(x)))"
	default:
		return nil
	}
	name = strings.ToUpper(name)
	return errs.New(errs.Meaning, "bad-aggregate", "%s takes numbers, not %s", name, values[0].Type()).WithHint(hint, name)
}

func (b *Binder) intervalResult(call *sqlparse.Call, out expr.Expr) (expr.Expr, error) {
	if !b.overIntervals[call] {
		return out, nil
	}
	delete(b.overIntervals, call)
	return expr.NewCall("to_interval", out, textLiteral("microsecond"))
}

// intervalsAsText converts the intervals among a statement's results: no format, table or session has their type.
// The columns of a view keep it for the query around them.
func (b *Binder) intervalsAsText(n logical.Node) logical.Node {
	fields := n.Fields()
	var p logical.Project
	for i, f := range fields {
		p.Exprs, p.Names = append(p.Exprs, &expr.Column{Index: i, Name: f.Name, Typ: f.Type}), append(p.Names, f.Name)
	}
	if len(b.views) > 0 || !slices.ContainsFunc(types(p.Exprs), schema.Type.IsInterval) {
		return n
	}
	for i, f := range fields {
		if f.Type.IsInterval() {
			p.Exprs[i] = &expr.Cast{Operand: p.Exprs[i], To: schema.TypeVarchar}
			b.warnOnce(sqlparse.Pos{}, "interval-as-text", fmt.Sprintf("column %q is an interval, which MySQL does not "+
				"have, and is given as text; EXTRACT(EPOCH FROM x) gives its seconds", f.Name))
		}
	}
	p.Input = n
	return &p
}
