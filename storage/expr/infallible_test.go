package expr_test

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/timezone"
)

// An expression that can fail for some row must never be reported as infallible.
func TestCertain(t *testing.T) {
	column := func(typ schema.Type) expr.Expr { return &expr.Column{Name: "c", Typ: typ} }
	money, wide, whole := column(schema.DecimalType(15, 2)), column(schema.DecimalType(38, 2)), column(schema.TypeInt64)
	small, text := column(schema.TypeInt32), column(schema.TypeVarchar)
	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		return e
	}
	one := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 1)}
	asTimestamp := &expr.Cast{Operand: small, To: schema.TypeTimestamp, Try: true}
	viaTimestamp := &expr.Cast{Operand: asTimestamp, To: schema.TypeInt64, Try: true} // 20250301 gains six digits
	tower := wide
	for range 8 { // nine numbers may exceed the bits of a fraction
		tower = expr.DivideExactly(tower, wide)
	}
	for _, c := range []struct {
		e    expr.Expr
		want bool
	}{
		{nil, true},
		{expr.DivideExactly(wide, whole), true},
		{expr.RoundFraction(expr.DivideExactly(wide, whole), money.Type()), false},
		{expr.DivideExactly(column(schema.TypeBinary), whole), false},
		{tower, false},
		{money, true},
		{call("*", money, call("-", one, money)), true},
		{call("*", wide, wide), false},
		{call("+", wide, wide), false},
		{call("*", whole, whole), false},
		{call("+", whole, one), false},
		{call("=", whole, one), true},
		{call("hour", column(schema.TypeTimestamp)), true},
		{call("left", text, one), true},
		{call("repeat", text, whole), false},
		{call("date", column(schema.TypeTimestamp)), true},
		{call("date", text), false},
		{call("date_add", column(schema.TypeDate), one, lit(schema.TextValue("day"))), false},
		{call("abs", money), true},
		{call("abs", whole), false},
		{call("abs", call("-", small, one)), true},
		{call("*", small, call("*", small, small)), false},
		{call("div", whole, small), false},
		{call("*", viaTimestamp, lit(schema.IntValue(schema.TypeInt64, 900_000_000))), false},
		{call("round", money, one), true},
		{call("round", whole, small), false},
		{call("regexp", text, lit(schema.TextValue("a+"))), true},
		{call("regexp", text, text), false},
		{call("=", call("*", whole, whole), one), false},
		{&expr.Logic{Op: expr.Or, Operands: []expr.Expr{call("=", whole, one), call("is null", money)}}, true},
		{&expr.Cast{Operand: column(schema.TypeVarchar), To: schema.TypeInt64}, false},
		{&expr.Cast{Operand: money, To: schema.DecimalType(20, 7)}, true},
		{&expr.Cast{Operand: money, To: schema.DecimalType(15, 7)}, false},
		{&expr.Cast{Operand: whole, To: schema.TypeInt32}, false},
	} {
		if got := expr.Infallible(c.e); got != c.want {
			t.Errorf("%s (%s): %v", expr.Format(c.e), c.e.Type(), got)
		}
	}
}

// neverFails evaluates e on a batch, and fails the test at an error or a warning.
func neverFails(t *testing.T, e expr.Expr, env expr.Env, b *batch.Batch) {
	t.Helper()
	env.Warnings = &expr.Warnings{}
	p, err := expr.Compile(e, &env)
	if err != nil {
		return // before any row, and so in every plan
	}
	ofConstants := len(env.Warnings.Since(0))
	if _, err := p.Eval(b); err != nil || len(env.Warnings.Since(ofConstants)) > 0 {
		t.Fatalf("%.200s (%s): %v, warnings %v", expr.Format(e), e.Type(), err, env.Warnings.Since(ofConstants))
	}
}

// TestInfallibleHolds runs the random expressions that count as infallible on values at the ends of their types.
func TestInfallibleHolds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	g, found := newGenerator(r), 0
	vienna, err := timezone.Load("Europe/Vienna")
	if err != nil {
		t.Fatal(err)
	}
	for range testtier.Scaled(150_000) {
		args := []expr.Expr{g.expr(r.IntN(3)), g.expr(r.IntN(2)), g.leaf(), g.leaf()}
		e, err := expr.NewCall(g.names[r.IntN(len(g.names))], args[:1+r.IntN(len(args))]...)
		if err != nil {
			e = args[0]
		}
		if e = (expr.Lowering{}).Value(e); len(e.Args()) == 0 || !expr.Infallible(e) {
			continue
		}
		found++
		env := expr.Env{NoKernels: r.IntN(2) == 0, Zone: []*time.Location{nil, vienna}[r.IntN(2)]}
		neverFails(t, e, env, extremeBatch(r))
	}
	if found < testtier.Scaled(10_000) {
		t.Errorf("only %d expressions were infallible", found)
	}
}

func extremeBatch(r *rand.Rand) *batch.Batch {
	const firstDay, lastDay, micros = -719162, 2932896, 86_400_000_000
	ends := map[schema.Kind][]int64{
		schema.Int8: {math.MinInt8, math.MaxInt8, -1}, schema.Int64: {-1, 0}, schema.Date: {firstDay, lastDay},
		schema.Timestamp: {firstDay * micros, (lastDay+1)*micros - 1},
	}
	b := &batch.Batch{Len: 64}
	for _, t := range columnTypes {
		values := make([]schema.Value, b.Len)
		for i := range values {
			switch values[i] = randomValue(r, t); {
			case r.IntN(3) > 0:
			case t.Kind == schema.Double:
				values[i] = schema.FloatValue([]float64{math.MaxFloat64, -math.MaxFloat64, 5e-324}[r.IntN(3)])
			case ends[t.Kind] != nil:
				values[i] = schema.IntValue(t, ends[t.Kind][r.IntN(len(ends[t.Kind]))])
			}
		}
		b.Cols = append(b.Cols, encode(t, batch.Flat, values))
	}
	return b
}

// TestLeakproofHolds gives every function a text that is too long for some rows only.
func TestLeakproofHolds(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	secret := &expr.Column{Index: 7, Name: "secret", Typ: schema.TypeBoolean}
	long, short := lit(schema.TextValue(strings.Repeat("a", expr.MaxTextBytes+1))), lit(schema.TextValue("a"))
	bait, err := expr.NewCase([]expr.Expr{secret}, []expr.Expr{long}, short)
	if err != nil {
		t.Fatal(err)
	}
	b := extremeBatch(r)
	b.Sel = []int32{0, 1, 2, 3, 4, 5}

	far, found := lit(schema.IntValue(schema.TypeInt64, 1<<30)), 0
	for _, f := range expr.Functions() {
		for _, args := range [][]expr.Expr{
			{bait}, {bait, short}, {short, bait}, {bait, long}, {bait, far}, {bait, short, bait}, {bait, short, long},
		} {
			if e, err := expr.NewCall(f.Name, args...); err == nil && expr.Leakproof(e) {
				found++
				neverFails(t, e, expr.Env{}, b)
			}
		}
	}
	if found < 20 {
		t.Errorf("only %d calls were leakproof", found)
	}
}
