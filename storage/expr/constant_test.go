package expr_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// TestConstantsAndColumnsAgree calls every function with constants, and again with one of them in a column. Binding
// may refuse either call, or choose another type for it, but the values must be equal.
func TestConstantsAndColumnsAgree(t *testing.T) {
	pool := []schema.Value{
		schema.NullValue(schema.TypeVarchar), schema.BoolValue(true), schema.FloatValue(2.5),
		schema.IntValue(schema.DecimalType(4, 2), -175), schema.IntValue(schema.TypeDate, 20_119),
		schema.IntValue(schema.TypeTimestamp, 1_738_323_000_250_000), schema.IntValue(schema.TypeTime, 95_400e6),
		schema.IntValue(schema.TypeInterval, 180_000e6),
		schema.IntValue(schema.TypeMonthInterval, schema.MonthStep+1e6),
	}
	for _, n := range []int64{1, -3, 101112, 20250131} {
		pool = append(pool, schema.IntValue(schema.TypeInt64, n))
	}
	for _, s := range []string{
		"", "GLU", "2", "1.5", "10:11:12", "-30:00:00", "2025-01-31", "2025-01-31 08:30:00.5", "day", "month",
		"hour_minute",
		"%Y-%m-%d", "%H:%i:%s", "3 days", "+01:00", "de_DE", "[1, 2]", "$[0]",
	} {
		pool = append(pool, schema.TextValue(s))
	}

	r, compared := rand.New(rand.NewPCG(17, 4)), 0
	for _, f := range expr.Functions() {
		tries := 300
		if f.Family == "time" {
			tries = 5000
		}

		for range testtier.Scaled(tries) {
			args := make([]expr.Expr, 1+r.IntN(4))
			for i := range args {
				args[i] = lit(pool[r.IntN(len(pool))])
			}

			at := r.IntN(len(args))
			v := args[at].(*expr.Literal).Value
			call, want := callValue(t, f.Name, args, v)
			if call == nil {
				continue
			}

			args = slices.Clone(args)
			args[at] = column(v.Type)
			other, got := callValue(t, f.Name, args, v)
			// Without a constant format the type is TIMESTAMP, and a time alone is NULL with a warning, as in MySQL.
			if other == nil || v.S == "%H:%i:%s" && want.Type.Kind == schema.Time {
				continue
			}

			compared++
			if _, equal := callValue(t, "<=>", []expr.Expr{lit(got), lit(want)}, v); equal.I == 0 &&
				show(got) != show(want) {
				t.Errorf("%s is %s, but %s is %s for c = %s", expr.Format(call), want, expr.Format(other), got, v)
				break
			}
		}
	}
	if compared < testtier.Scaled(50_000) {
		t.Errorf("only %d calls were compared", compared)
	}
}

// callValue evaluates a call over one row with one column. The expression is nil if the call is refused.
func callValue(t *testing.T, name string, args []expr.Expr, c schema.Value) (expr.Expr, schema.Value) {
	t.Helper()
	e, err := expr.NewCall(name, args...)
	if err != nil {
		return nil, schema.Value{}
	}

	p, err := expr.Compile(e, nil)
	if err != nil {
		return nil, schema.Value{}
	}

	v, err := p.Eval(&batch.Batch{Len: 1, Cols: []*batch.Vector{encode(c.Type, batch.Flat, []schema.Value{c})}})
	if err != nil {
		return nil, schema.Value{}
	}
	checkWire(t, expr.Fold(e, &expr.Env{}))
	return e, v.Value(0)
}
