package physical

import (
	"math"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Default selectivities, used without statistics.
const (
	defaultSelectivity = 1.0 / 3
	equalSelectivity   = 1.0 / 10
	patternSelectivity = 1.0 / 8
	optOutSelectivity  = 1.0 / 100
)

// selectivity estimates the fraction of n's rows that pass cond. It assumes uniform, independent columns.
//
// With x in [0, 100] and 20 distinct values of y, "x > 30 AND x < 50 AND y = 7" is (0.7 + 0.5 - 1) / 20 = 0.01. The two
// bounds on x combine into one range instead of being multiplied.
func (b *builder) selectivity(n fragment.Node, cond expr.Expr) float64 {
	return inputStats(func(column int) (ColumnStats, bool) { return b.columnStats(n, column) }).selectivity(cond)
}

// inputStats returns the statistics of a column of the rows that are filtered.
type inputStats func(column int) (ColumnStats, bool)

func (stats inputStats) selectivity(cond expr.Expr) float64 {
	if isImplied(cond) {
		return 1
	}
	switch x := cond.(type) {
	case *expr.Logic:
		return stats.logicSelectivity(x)
	case *expr.In:
		if c, ok := x.Operand.(*expr.Column); ok {
			p := equalSelectivity * float64(len(x.List))
			s, ok := stats(c.Index)
			if ok && s.Distinct > 0 {
				p = float64(len(x.List)) / float64(s.Distinct)
			}
			if p = math.Min(p, 1); x.Negate {
				p = 1 - p*0.9
			}
			return p * (1 - s.Nulls)
		}
	case *expr.Call:
		return stats.callSelectivity(x)
	case *expr.Literal:
		if x.Value.Null || x.Value.I == 0 {
			return 0
		}
		return 1
	}
	return defaultSelectivity
}

// isImplied reports whether nearly all rows pass a condition if they pass those beside it. One on a standard code or
// unit comes with one on the local tests, and nearly every row names somebody.
func isImplied(cond expr.Expr) bool {
	if cond == nil || len(cond.Args()) == 0 {
		return false
	}
	operand := cond.Args()[0]
	name, _, _ := expr.AsMapped(operand)
	key, _ := operand.(*expr.Call)
	test, _ := cond.(*expr.Call)
	return name != "" || key != nil && key.Name == expr.SubjectKey && test != nil && test.Name == "is not null"
}

func (stats inputStats) logicSelectivity(x *expr.Logic) float64 {
	switch x.Op {
	case expr.Not:
		return 1 - stats.selectivity(x.Operands[0])
	case expr.Or:
		none := 1.0
		for _, o := range x.Operands {
			none *= 1 - stats.selectivity(o)
		}
		return 1 - none
	}

	out := 1.0
	var spans []rangeBound
	for _, o := range x.Operands {
		fraction := stats.selectivity(o)
		column, lower := boundOf(o)
		at := slices.IndexFunc(spans, func(s rangeBound) bool { return s.column == column && s.lower != lower })
		switch {
		case column < 0:
			out *= fraction
		case at < 0:
			spans = append(spans, rangeBound{column, lower, fraction})
		default: // the opposite bound closes the range
			spans[at].fraction = math.Max(spans[at].fraction+fraction-1, 0.001)
			spans[at].column = -1
		}
	}

	for _, s := range spans {
		out *= s.fraction
	}
	return out
}

// rangeBound is the selectivity of a one-sided range. column becomes -1 once the opposite bound is merged in.
type rangeBound struct {
	column   int
	lower    bool
	fraction float64
}

// boundOf returns the column that e bounds by a constant, or -1, and whether it is a lower bound.
func boundOf(e expr.Expr) (column int, lower bool) {
	x, ok := e.(*expr.Call)
	if !ok || len(x.Operands) != 2 {
		return -1, false
	}

	c, first := x.Operands[0].(*expr.Column)
	other := x.Operands[1]
	if !first {
		if c, ok = x.Operands[1].(*expr.Column); !ok {
			return -1, false
		}
		other = x.Operands[0]
	}
	if !isLiteral(other) {
		return -1, false
	}

	switch x.Name {
	case ">", ">=":
		return c.Index, first
	case "<", "<=":
		return c.Index, !first
	}
	return -1, false
}

func (stats inputStats) callSelectivity(x *expr.Call) float64 {
	if x.Name == expr.IsListed {
		return optOutSelectivity
	}
	if x.Name == "like" {
		return stats.likeSelectivity(x)
	}
	if x.Name == "regexp" {
		return patternSelectivity
	}
	if x.Name == "is null" || x.Name == "is not null" {
		return stats.nullSelectivity(x)
	}
	if len(x.Operands) != 2 {
		return defaultSelectivity
	}

	op, c, l := x.Name, x.Operands[0], x.Operands[1]
	if _, ok := c.(*expr.Literal); ok {
		op, c, l = map[string]string{"<": ">", ">": "<", "<=": ">=", ">=": "<="}[op], l, c
		if x.Name == "=" || x.Name == "<>" {
			op = x.Name
		}
	}

	col, isColumn := c.(*expr.Column)
	lit, isLiteral := l.(*expr.Literal)
	if !isColumn || !isLiteral {
		if op == "=" {
			return equalSelectivity
		}
		return defaultSelectivity
	}

	s, ok := stats(col.Index)
	switch op {
	case "=", "<>":
		p := equalSelectivity
		if ok && s.Distinct > 0 {
			p = 1 / float64(s.Distinct)
		}
		if op == "<>" {
			p = 1 - p
		}
		return p * (1 - s.Nulls)
	case "<", "<=":
		return fractionBelow(s, lit.Value)
	case ">", ">=":
		return 1 - fractionBelow(s, lit.Value)
	}
	return defaultSelectivity
}

func (stats inputStats) nullSelectivity(x *expr.Call) float64 {
	c, ok := x.Operands[0].(*expr.Column)
	if !ok {
		return defaultSelectivity
	}
	s, ok := stats(c.Index)
	switch {
	case !ok:
		return defaultSelectivity
	case x.Name == "is null":
		return max(s.Nulls, 0.001)
	}
	return max(1-s.Nulls, 0.001)
}

// likeSelectivity treats a pattern with a literal prefix as a range of strings.
func (stats inputStats) likeSelectivity(x *expr.Call) float64 {
	c, isColumn := x.Operands[0].(*expr.Column)
	l, isLiteral := x.Operands[1].(*expr.Literal)
	if !isColumn || !isLiteral || l.Value.Null {
		return patternSelectivity
	}

	begin, _, _ := strings.Cut(l.Value.S, "%")
	if begin, _, _ = strings.Cut(begin, "_"); begin == "" || strings.Contains(begin, "\\") {
		return patternSelectivity
	}

	s, ok := stats(c.Index)
	if !ok || !s.Known || s.Min.Type.Kind != l.Value.Type.Kind {
		return patternSelectivity
	}

	from, to := l.Value, l.Value
	from.S, to.S = begin, begin+"\xff\xff\xff"
	return math.Min(math.Max(fractionBelow(s, to)-fractionBelow(s, from), 0.005), patternSelectivity)
}

// fractionBelow estimates the fraction of a column's values that are less than v.
func fractionBelow(s ColumnStats, v schema.Value) float64 {
	prefixLen := 0 // length of the common prefix
	for prefixLen < len(s.Min.S) && prefixLen < len(s.Max.S) && prefixLen < len(v.S) &&
		s.Min.S[prefixLen] == s.Max.S[prefixLen] && s.Min.S[prefixLen] == v.S[prefixLen] {
		prefixLen++
	}
	lo, okLo := numericPosition(s.Min, prefixLen)
	hi, okHi := numericPosition(s.Max, prefixLen)
	at, ok := numericPosition(v, prefixLen)
	if !s.Known || !okLo || !okHi || !ok || s.Min.Type != v.Type || hi <= lo {
		return defaultSelectivity
	}
	return math.Min(math.Max((at-lo)/(hi-lo), 0.001), 0.999)
}

// numericPosition maps a value onto the number line. For a string it uses six bytes after the first skip.
func numericPosition(v schema.Value, skip int) (float64, bool) {
	if v.Null {
		return 0, false
	}

	switch v.Type.Class() {
	case schema.ClassInt64:
		return float64(v.I), true
	case schema.ClassFloat64:
		return v.F, true
	case schema.ClassBytes:
		at, unit := 0.0, 1.0
		for _, c := range []byte(v.S[min(skip, len(v.S)):min(skip+6, len(v.S))]) {
			unit /= 256
			at += float64(c) * unit
		}
		return at, true
	}
	return 0, false
}
