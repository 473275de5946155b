package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// checkKernel compares a call's results for the selected rows of b with those of its row function.
func checkKernel(t *testing.T, b *batch.Batch, name string, args ...expr.Expr) {
	t.Helper()
	e, err := expr.NewCall(name, args...)
	if err != nil {
		t.Fatal(err)
	}
	eval := func(env *expr.Env) (*batch.Vector, error) {
		p, err := expr.Compile(e, env)
		if err != nil {
			t.Fatal(err)
		}
		return p.Eval(b)
	}

	got, err := eval(nil)
	want, wantErr := eval(&expr.Env{NoKernels: true})
	if (err == nil) != (wantErr == nil) {
		t.Fatalf("%s fails with %v, want %v", expr.Format(e), err, wantErr)
	}
	for k := 0; err == nil && k < b.NumSelected(); k++ {
		row := k
		if b.Sel != nil {
			row = int(b.Sel[k])
		}
		if got.Value(row) != want.Value(row) {
			t.Fatalf("%s is %v in row %d, want %v", expr.Format(e), got.Value(row), row, want.Value(row))
		}
	}
}

func TestDivisionAndSecondsByColumn(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	for range 300 {
		b := exactColumns(r, 1+r.IntN(300))
		column := func() expr.Expr {
			c := r.IntN(len(b.Cols))
			return &expr.Column{Index: c, Typ: b.Cols[c].Type}
		}
		instant := func() expr.Expr {
			magnitude, _ := expr.NewCall("abs", column())
			e, _ := expr.NewCall("from_unixtime", magnitude)
			return e
		}
		checkKernel(t, b, "div", column(), column())
		checkKernel(t, b, "%", []expr.Expr{column(), num(-100)}[r.IntN(2)], column())
		checkKernel(t, b, "from_unixtime", column())
		checkKernel(t, b, "sec_to_time", &expr.Column{Typ: schema.TypeInt64})
		checkKernel(t, b, "timediff", instant(), instant())
	}
}
