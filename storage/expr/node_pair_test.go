package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Expressions over two text columns give the same values and errors per pair of entries as per row.
func TestPairsOfDictionaries(t *testing.T) {
	must := func(e expr.Expr, err error) expr.Expr {
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	call := func(name string, args ...expr.Expr) expr.Expr { return must(expr.NewCall(name, args...)) }
	a, b := &expr.Column{Index: 1, Typ: schema.TypeVarchar}, &expr.Column{Index: 0, Typ: schema.TypeVarchar}
	list := []expr.Expr{
		call("concat", a, b), call("coalesce", a, b), call("<=>", a, b), call("<", a, b), call("nullif", a, b),
		call("char_length", call("greatest", a, b)), call("like", a, b), call("regexp_like", a, call("upper", b)),
		must(expr.NewLogic(expr.Not, call("=", call("lower", a), b))), call("json_extract", a, b),
		call("if", call("is null", a), b, call("concat_ws", b, a, a)),
	}

	r := rand.New(rand.NewPCG(8, 8))
	for range 60 {
		in, values := &batch.Batch{Len: 1 + r.IntN(80)}, make([][]schema.Value, 2)
		for c := range values {
			pool := make([]schema.Value, 1+r.IntN(4))
			for i := range pool {
				pool[i] = randomValue(r, schema.TypeVarchar)
			}
			if r.IntN(2) == 0 {
				pool = append(pool, schema.NullValue(schema.TypeVarchar))
			}
			for range in.Len {
				values[c] = append(values[c], pool[r.IntN(len(pool))])
			}
			in.Cols = append(in.Cols, encode(schema.TypeVarchar, batch.Dict, values[c]))
		}

		for _, e := range list {
			env := &expr.Env{}
			p, err := expr.Compile(e, env)
			if err != nil {
				t.Fatal(err)
			}
			for _, in.Sel = range [][]int32{{0}, nil, {int32(in.Len - 1)}} {
				checkBatch(t, p, e, env, in, values)
			}
		}
	}
}
