package expr

import (
	"bytes"
	"cmp"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

var comparisonNames = [...]string{
	kernel.EQ: "=",
	kernel.NE: "<>",
	kernel.LT: "<",
	kernel.LE: "<=",
	kernel.GT: ">",
	kernel.GE: ">=",
}

// comparison returns the operator for a comparison name other than <=>.
func comparison(name string) (kernel.Op, bool) {
	for op, n := range comparisonNames {
		if n == name {
			return kernel.Op(op), true
		}
	}
	return 0, false
}

func compareFunctions() []*function {
	var out []*function
	for op, name := range comparisonNames {
		f := &function{
			Function: Function{
				name, "comparison",
				[]string{"any " + name + " any"},
				"Compares two values; text by bytes, numbers exactly.", NullStrict, Immutable,
			},
			min: 2, max: 2,
			bind: func(_ *function, a []Expr) (Expr, error) { return newComparison(kernel.Op(op), a[0], a[1]) },
		}
		if name == "<>" {
			f.aliases = []string{"!="}
		}
		out = append(out, f)
	}

	return append(out,
		&function{
			Function: Function{
				"<=>", "comparison",
				[]string{"any <=> any"},
				"Equality in which NULL equals NULL and nothing else.",
				NullCustom, Immutable,
			},
			min: 2, max: 2, bind: bindNullSafe,
		},
		&function{
			Function: Function{
				"between", "comparison",
				[]string{"BETWEEN(x, low, high)"},
				"Whether low <= x <= high.",
				NullCustom, Immutable,
			},
			min: 3, max: 3, bind: bindBetween,
		},
		isTest("is null", "Whether the value is NULL.", "isnull"),
		isTest("is not null", "Whether the value is not NULL."),
		isTest("is true", "Whether the condition is true; false for NULL."),
		isTest("is not true", "Whether the condition is false or NULL."),
		isTest("is false", "Whether the condition is false; false for NULL."),
		isTest("is not false", "Whether the condition is true or NULL."),
		extremumFunction("greatest", "The largest argument.", kernel.GT),
		extremumFunction("least", "The smallest argument.", kernel.LT),
		&function{
			Function: Function{
				"strcmp", "text",
				[]string{"STRCMP(a, b)"},
				"-1, 0 or 1 as a sorts before, with or after b, by bytes.",
				NullStrict, Immutable,
			},
			min:  2,
			max:  2,
			bind: signature(schema.TypeInt64, "tt"),
			row:  stateless(func(r *row) error { r.setInt(int64(bytes.Compare(r.text(0), r.text(1)))); return nil }),
		},
	)
}

func newComparison(op kernel.Op, a, b Expr) (Expr, error) {
	if l, ok := a.(*Literal); ok {
		if _, also := b.(*Literal); !also {
			return newComparison(op.Swap(), b, l)
		}
	}
	if l, ok := b.(*Literal); ok && a.Type().IsExact() && l.Value.Type.IsExact() {
		if o, v, ok := flooredTo(op, l.Value, a.Type()); ok {
			op, b = o, &Literal{v}
		}
	}

	x, y, err := toComparable(a, b)
	if err != nil {
		return nil, err
	}
	if y != b && b.Type().IsText() {
		// A text constant became a number and may need flooring too.
		if _, ok := y.(*Literal); ok && x == a {
			return &Call{Name: comparisonNames[op], Operands: []Expr{x, y}, Typ: schema.TypeBoolean}, nil
		}
		if n, ok := parsedNumber(a, b); ok {
			return newComparison(op, a, n)
		}
	}
	return &Call{Name: comparisonNames[op], Operands: []Expr{x, y}, Typ: schema.TypeBoolean}, nil
}

func parsedNumber(a, b Expr) (Expr, bool) {
	l, ok := b.(*Literal)
	if !ok || l.Value.Null || !a.Type().IsNumeric() {
		return nil, false
	}
	n, err := parseLiteralFor(a, l.Value.S)
	return n, err == nil
}

func bindNullSafe(f *function, args []Expr) (Expr, error) {
	a, b, err := toComparable(args[0], args[1])
	if err != nil {
		return nil, err
	}
	return &Call{Name: f.Name, Operands: []Expr{a, b}, Typ: schema.TypeBoolean}, nil
}

func bindBetween(_ *function, a []Expr) (Expr, error) {
	// One numeric bound makes both comparisons numeric, as in MySQL: '12' lies between '2.7' and 100.
	if a[0].Type().IsText() && a[1].Type().IsNumeric() != a[2].Type().IsNumeric() {
		x, err := toDouble(a[0])
		if err != nil {
			return nil, err
		}
		a = []Expr{x, a[1], a[2]}
	}

	lo, err := newComparison(kernel.GE, a[0], a[1])
	if err != nil {
		return nil, err
	}

	hi, err := newComparison(kernel.LE, a[0], a[2])
	if err != nil {
		return nil, err
	}
	return NewLogic(And, lo, hi)
}

func isTest(name, doc string, aliases ...string) *function {
	return &function{
		Function: Function{name, "comparison", []string{"x " + name}, doc, NullCustom, Immutable},
		aliases:  aliases,
		min:      1,
		max:      1,
		bind: func(f *function, args []Expr) (Expr, error) {
			e := args[0]
			if f.Name != "is null" && f.Name != "is not null" {
				t, err := ToPredicate(e)
				if err != nil {
					return nil, err
				}
				e = t
			}
			return &Call{Name: f.Name, Operands: []Expr{e}, Typ: schema.TypeBoolean}, nil
		},
	}
}

func extremumFunction(name, doc string, op kernel.Op) *function {
	return &function{
		Function: Function{name, "comparison", []string{name + "(a, b, ...)"}, doc, NullStrict, Immutable},
		min:      2,
		max:      -1,
		bind: func(f *function, args []Expr) (Expr, error) {
			list, t, err := Unify(args)
			if err != nil {
				return nil, err
			}
			return &Call{Name: f.Name, Operands: list, Typ: t}, nil
		},
		row: stateless(func(r *row) error {
			best := 0
			for i := 1; i < len(r.in); i++ {
				if op.Holds(r.compare(i, best)) {
					best = i
				}
			}
			r.copy(best)
			return nil
		}),
	}
}

// compare orders two arguments of one type.
func (r *row) compare(i, j int) int {
	a, b := &r.in[i], &r.in[j]
	switch a.vec.Type.Class() {
	case schema.ClassInt128:
		return a.vec.W[a.k].Cmp(b.vec.W[b.k])
	case schema.ClassFloat64:
		return schema.CompareFloat(a.vec.F[a.k], b.vec.F[b.k])
	case schema.ClassBytes:
		return bytes.Compare(r.text(i), r.text(j))
	}

	if a.vec.Type.Kind == schema.Uint64 {
		return cmp.Compare(uint64(a.vec.I[a.k]), uint64(b.vec.I[b.k]))
	}
	return cmp.Compare(a.vec.I[a.k], b.vec.I[b.k])
}
