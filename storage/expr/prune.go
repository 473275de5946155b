package expr

import (
	"slices"
	"time"

	"github.com/assaydb/assay/storage/expr/like"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// Verdict says which rows of a range can satisfy a condition.
type Verdict uint8

// The verdicts.
const (
	Some Verdict = iota // unknown: the rows must be read
	None                // no row satisfies it
	All                 // every row satisfies it
)

// String names the verdict.
func (v Verdict) String() string { return [...]string{"some", "none", "all"}[v] }

// Prune evaluates a predicate against column bounds. bound returns the statistics of an input column, and rows is the
// row count; zone is as in Env. None and All are guarantees; anything unsupported yields Some. With x in [10, 20] and
// no NULLs, x > 25 is None, x > 5 is All and x > 15 is Some.
//
// Bounds exclude NaN, so unless they say NoNaN, a DOUBLE column is taken to hold some.
func Prune(e Expr, zone *time.Location, bound func(col int) (schema.Bound, bool), rows int64) Verdict {
	p := pruner{zone: zone, bound: bound, rows: rows}
	r := p.condition(e)
	switch {
	case rows == 0 || !r.maybeTrue:
		return None
	case !r.maybeFalse && !r.maybeNull:
		return All
	}
	return Some
}

// outcomes is the set of truth values a condition may have over the rows.
type outcomes struct{ maybeTrue, maybeFalse, maybeNull bool }

var anything = outcomes{true, true, true}

type pruner struct {
	zone  *time.Location
	bound func(int) (schema.Bound, bool)
	rows  int64

	unknowns int // counts the expressions without a range
}

// isCondition reports whether e is bounded by its outcomes rather than by a range.
func isCondition(e Expr) bool {
	switch x := e.(type) {
	case *Logic, *In:
		return true
	case *Call:
		_, compares := comparison(x.Name)
		return compares || slices.Contains(predicates, x.Name)
	}
	return false
}

var predicates = []string{"<=>", "like", "is null", "is not null", "is true", "is false", "is not true", "is not false"}

func (p *pruner) condition(e Expr) outcomes {
	if !isCondition(e) {
		return truthOf(p.rangeOf(e))
	}
	switch x := e.(type) {
	case *Logic:
		return p.logic(x)
	case *In:
		return p.in(x)
	}
	return p.call(e.(*Call))
}

func truthOf(r valueRange, known bool) outcomes {
	switch {
	case known && !r.hasValues:
		return outcomes{maybeNull: r.nulls}
	case known && r.min.Type.Kind == schema.Boolean:
		return r.compare(kernel.NE, schema.BoolValue(false))
	}
	return anything
}

func (p *pruner) logic(l *Logic) outcomes {
	if l.Op == Not {
		r := p.condition(l.Operands[0])
		return outcomes{r.maybeFalse, r.maybeTrue, r.maybeNull}
	}
	if l.Op == Or {
		out := outcomes{}
		allFalse, allNull := true, true
		for _, a := range l.Operands {
			r := p.condition(a)
			if !r.maybeFalse && !r.maybeNull {
				return outcomes{maybeTrue: true}
			}
			out.maybeTrue = out.maybeTrue || r.maybeTrue
			out.maybeNull = out.maybeNull || r.maybeNull
			allFalse = allFalse && r.maybeFalse
			allNull = allNull && (r.maybeNull || r.maybeFalse)
		}
		out.maybeFalse, out.maybeNull = allFalse, out.maybeNull && allNull
		return out
	}

	out := outcomes{maybeTrue: true}
	notFalse := true
	for _, a := range l.Operands {
		r := p.condition(a)
		if !r.maybeTrue && !r.maybeNull {
			return outcomes{maybeFalse: true}
		}
		out.maybeTrue = out.maybeTrue && r.maybeTrue
		out.maybeFalse = out.maybeFalse || r.maybeFalse
		out.maybeNull = out.maybeNull || r.maybeNull
		notFalse = notFalse && (r.maybeTrue || r.maybeNull)
	}
	out.maybeNull = out.maybeNull && notFalse
	return out
}

func (p *pruner) in(x *In) outcomes {
	r, ok := p.rangeOf(x.Operand)
	if !ok {
		return anything
	}

	out := outcomes{maybeNull: r.nulls || x.HasNull}
	if r.hasValues {
		for _, v := range itemsNear(x.List, r.min) {
			one := r.compare(kernel.EQ, v)
			out.maybeTrue = out.maybeTrue || one.maybeTrue
			if !one.maybeFalse && one.maybeTrue {
				out.maybeTrue = true
				out.maybeFalse = false
				return negateIf(x.Negate, outcomes{maybeTrue: true, maybeNull: r.nulls})
			}
		}
		out.maybeFalse = !x.HasNull // without a match, a NULL in the list makes the result NULL
	}
	return negateIf(x.Negate, out)
}

// itemsNear returns the items of a sorted list that decide whether a range from lowest has any: the first one in reach,
// and the last, which may be NaN.
func itemsNear(list []schema.Value, lowest schema.Value) []schema.Value {
	if len(list) <= 2 {
		return list
	}
	first, _ := slices.BinarySearchFunc(list[:len(list)-1], lowest, schema.Value.Compare)
	return []schema.Value{list[first], list[len(list)-1]}
}

func negateIf(negate bool, r outcomes) outcomes {
	if negate {
		r.maybeTrue, r.maybeFalse = r.maybeFalse, r.maybeTrue
	}
	return r
}

func (p *pruner) call(c *Call) outcomes {
	if op, ok := comparison(c.Name); ok {
		return p.comparison(op, c)
	}

	switch c.Name {
	case "is null", "is not null":
		if p.namesSomebody(c.Operands[0]) {
			return negateIf(c.Name == "is null", outcomes{maybeTrue: true})
		}
		r, ok := p.rangeOf(c.Operands[0])
		if !ok {
			return anything
		}
		return negateIf(c.Name == "is not null", outcomes{maybeTrue: r.nulls, maybeFalse: r.hasValues})
	case "<=>":
		return p.nullSafeEqual(c)
	case "like":
		return p.like(c)
	}
	return p.test(c)
}

// namesSomebody reports whether e is the key of a person, and each identifier begins with a visible ASCII character.
func (p *pruner) namesSomebody(e Expr) bool {
	key, ok := e.(*Call)
	if !ok || key.Name != SubjectKey || !Infallible(key) {
		return false
	}
	r, ok := p.rangeOf(key.Operands[0])
	return ok && r.hasValues && !r.nulls && r.min.S >= "!" && r.max.S < "\x7f"
}

func (p *pruner) nullSafeEqual(c *Call) outcomes {
	a, okA := p.rangeOf(c.Operands[0])
	b, okB := p.rangeOf(c.Operands[1])
	if !okA || !okB {
		return outcomes{maybeTrue: true, maybeFalse: true}
	}
	equal := a.compareRange(kernel.EQ, b)
	return outcomes{
		maybeTrue:  equal.maybeTrue || a.nulls && b.nulls,
		maybeFalse: equal.maybeFalse || a.nulls && b.hasValues || b.nulls && a.hasValues,
	}
}

func (p *pruner) test(c *Call) outcomes {
	r := p.condition(c.Operands[0])
	switch c.Name {
	case "is true":
		return outcomes{r.maybeTrue, r.maybeFalse || r.maybeNull, false}
	case "is not true":
		return outcomes{r.maybeFalse || r.maybeNull, r.maybeTrue, false}
	case "is false":
		return outcomes{r.maybeFalse, r.maybeTrue || r.maybeNull, false}
	}
	return outcomes{r.maybeTrue || r.maybeNull, r.maybeFalse, false}
}

func (p *pruner) comparison(op kernel.Op, c *Call) outcomes {
	a, okA := p.rangeOf(c.Operands[0])
	b, okB := p.rangeOf(c.Operands[1])
	if !okA || !okB {
		return anything
	}
	return a.compareRange(op, b)
}

// like treats x LIKE 'abc%' as the range ['abc', 'abd').
func (p *pruner) like(c *Call) outcomes {
	pattern, ok := isLiteral(c.Operands[1])
	r, known := p.rangeOf(c.Operands[0])
	if !ok || !known || len(c.Operands) > 2 {
		return anything
	}
	if pattern.Null {
		return outcomes{maybeNull: true}
	}

	if r.hasValues && r.isSingle() {
		written, _ := p.rangeOf(c.Operands[1])
		return truthOf(p.function(c, []valueRange{r, written}))
	}

	prefix, exact := like.Prefix(pattern.S)
	out := outcomes{maybeTrue: r.hasValues, maybeFalse: r.hasValues, maybeNull: r.nulls}
	if !r.hasValues || prefix == "" {
		return out
	}

	end, bounded := successor(prefix)
	switch {
	case r.max.S < prefix, bounded && r.min.S >= end, exact && r.min.S > prefix:
		out.maybeTrue = false
	case pattern.S == prefix+"%" && r.min.S >= prefix && bounded && r.max.S < end:
		out.maybeFalse = false
	}
	return out
}

// successor returns the least text above every text that begins with prefix.
func successor(prefix string) (string, bool) {
	b := []byte(prefix)
	for i := len(b) - 1; i >= 0; i-- {
		if b[i] != 0xff {
			b[i]++
			return string(b[:i+1]), true
		}
	}
	return "", false
}
