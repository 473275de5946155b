package expr

import "github.com/assaydb/assay/storage/schema"

// Limits on the scale of DECIMAL results.
const (
	maxScale     = 30
	divideDigits = 4 // digits that / adds to the scale of the dividend
)

func arithmeticFunctions() []*function {
	operator := func(name, doc string, least int) *function {
		return &function{
			Function: Function{name, "arithmetic", []string{"number " + name + " number"}, doc, NullStrict, Immutable},
			min:      least,
			max:      2,
			bind:     bindArithmetic,
		}
	}
	mod := operator("%", "The remainder, with the sign of the dividend; NULL when the divisor is 0.", 2)
	mod.aliases = []string{"mod"}
	return []*function{
		operator("+", "The sum; overflow is an error.", 1),
		operator("-", "The difference, or the negation of one number; overflow is an error.", 1),
		operator("*", "The product; its scale is the sum of the scales.", 2),
		operator("/", "The quotient: DOUBLE, or a DECIMAL that shows 4 more digits and is exact in further steps; "+
			"NULL when the divisor is 0.", 2),
		operator("div", "The quotient's integer part; NULL when the divisor is 0.", 2),
		mod,
		{
			Function: Function{
				"as_double", "cast",
				[]string{"AS_DOUBLE(text)"},
				"The leading number of a string, or 0. MySQL compares strings with numbers this way.",
				NullStrict, Immutable,
			},
			min: 1, max: 1, bind: signature(schema.TypeDouble, "t"), row: asDoubleRow,
		},
		{
			Function: Function{
				"as_integer", "cast",
				[]string{"AS_INTEGER(text)"},
				"The leading integer of a string.",
				NullStrict, Immutable,
			},
			min: 1, max: 1, bind: signature(schema.TypeInt64, "t"), row: asIntegerRow,
		},
	}
}

func bindArithmetic(f *function, args []Expr) (Expr, error) {
	ops := make([]Expr, len(args))
	for i, a := range args {
		n, err := toNumber(a)
		if err != nil {
			return nil, err
		}
		ops[i] = n
	}

	if len(ops) == 1 {
		if f.Name == "+" {
			return ops[0], nil
		}
		return bindNegate(ops[0])
	}

	a, b := ops[0], ops[1]
	if a.Type().Kind == schema.Null || b.Type().Kind == schema.Null {
		return &Literal{schema.NullValue(schema.TypeDouble)}, nil
	}

	double := a.Type().Kind == schema.Double || b.Type().Kind == schema.Double
	t := arithmeticType(f.Name, a, b)
	if double {
		a, b = cast(a, schema.TypeDouble), cast(b, schema.TypeDouble)
	}
	return &Call{Name: f.Name, Operands: []Expr{a, b}, Typ: t}, nil
}

func arithmeticType(name string, a, b Expr) schema.Type {
	ta, tb := a.Type(), b.Type()
	double := ta.Kind == schema.Double || tb.Kind == schema.Double
	integers := ta.Kind != schema.Decimal && tb.Kind != schema.Decimal
	integer := schema.TypeInt64
	if ta.IsUnsigned() || tb.IsUnsigned() {
		integer = schema.TypeUint64
	}

	switch {
	case name == "div" && double:
		return schema.TypeInt64
	case name == "div":
		return integer
	case double:
		return schema.TypeDouble
	case name == "%" && integers:
		if ta.IsUnsigned() {
			return schema.TypeUint64
		}
		return schema.TypeInt64
	case name == "/" || !integers:
		return decimalResult(name, a, b)
	}
	return integer
}

func decimalResult(name string, a, b Expr) schema.Type {
	pa, sa := digits(a)
	pb, sb := digits(b)
	s := max(sa, sb)
	var p int
	switch name {
	case "*":
		p, s = pa+pb, sa+sb
	case "/":
		p, s = pa+sb+divideDigits, sa+divideDigits
	case "%":
		p = max(pa-sa, pb-sb) + s
	default:
		p = max(pa-sa, pb-sb) + s + 1
	}

	s = min(s, maxScale)
	t := schema.DecimalType(min(max(p, s, 1), 38), s)
	t.Unrounded = unrounded(a) || unrounded(b)
	return t
}

func bindNegate(e Expr) (Expr, error) {
	t := e.Type()
	if t.Kind == schema.Uint64 && tooLargeToNegate(e) {
		return bindNegate(cast(e, schema.DecimalType(20, 0)))
	}

	switch {
	case t.Kind == schema.Null:
		return &Literal{schema.NullValue(schema.TypeDouble)}, nil
	case t.IsInteger() || t.Kind == schema.Boolean:
		t = schema.TypeInt64
	}

	if l, ok := e.(*Literal); ok {
		if v, ok := negated(l.Value, t); ok {
			return &Literal{v}, nil
		}
	}
	return &Call{Name: "-", Operands: []Expr{e}, Typ: t}, nil
}

// tooLargeToNegate reports whether e is a constant whose negation is below the smallest BIGINT. It is a DECIMAL then,
// as in MySQL.
func tooLargeToNegate(e Expr) bool {
	l, ok := Fold(e, nil).(*Literal)
	return ok && !l.Value.Null && uint64(l.Value.I) > 1<<63
}

// negated negates a constant; 9223372036854775808 read as unsigned becomes the smallest BIGINT.
func negated(v schema.Value, t schema.Type) (schema.Value, bool) {
	switch {
	case v.Null:
		return schema.NullValue(t), true
	case t.Kind == schema.Double:
		return schema.FloatValue(normalizeZero(-v.F)), true
	}
	w, ok := v.Wide().Neg()
	if !ok || !inRange(w, t) {
		return v, false
	}
	return schema.WideValue(t, w), true
}

// toNumber coerces an arithmetic operand: text to its leading number, dates to YYYYMMDD, times to hhmmss.
func toNumber(e Expr) (Expr, error) {
	switch t := e.Type(); {
	case t.IsNumeric() || t.Kind == schema.Null:
		return e, nil
	case t.Kind == schema.Boolean:
		return retype(e, schema.TypeInt64), nil
	case t.IsText():
		return toDouble(e)
	case t.Kind == schema.Date:
		return cast(e, schema.TypeInt64), nil
	case t.IsTemporal():
		return cast(e, schema.DecimalType(20, 6)), nil
	}
	return nil, typeMismatch(e, "a number")
}
