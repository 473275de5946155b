package expr_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// One program sees batches whose columns change their encodings and dictionaries, which overlap.
func TestChoicesOfTexts(t *testing.T) {
	a, b := &expr.Column{Typ: schema.TypeVarchar}, &expr.Column{Index: 1, Typ: schema.TypeVarchar}
	c, word := &expr.Column{Index: 2, Typ: schema.TypeVarchar}, &expr.Literal{Value: schema.TextValue("ward 3")}
	r := rand.New(rand.NewPCG(2, 6))
	for _, e := range []expr.Expr{
		callOf(t, "if", callOf(t, "<", c, word), a, b),
		callOf(t, "if", callOf(t, "<", a, b), c, word),
		callOf(t, "coalesce", a, b, c, word),
		callOf(t, "least", a, b, c),
		callOf(t, "greatest", a, word, b, c),
	} {
		p, err := expr.Compile(e, nil)
		if err != nil {
			t.Fatal(err)
		}

		in, values, coded := &batch.Batch{Len: 40, Cols: make([]*batch.Vector, 3)}, make([][]schema.Value, 3), 0
		for round := range 300 {
			for k := range values {
				if round == 0 || r.IntN(3) == 0 {
					enc := []batch.Encoding{batch.Dict, batch.Dict, batch.Dict, batch.Const, batch.Flat}[r.IntN(5)]
					values[k] = wards(r, in.Len, enc == batch.Const)
					in.Cols[k] = encode(schema.TypeVarchar, enc, values[k])
				}
			}
			in.Sel = [][]int32{nil, {0, 7, 39}}[round%2]
			checkBatch(t, p, e, &expr.Env{NoDictionary: true}, in, values)

			if got, _ := p.Eval(in); got.Enc == batch.Dict {
				coded++
				checkDistinct(t, got.Dict.Values)
			}
		}
		if coded < 50 {
			t.Errorf("%s: only %d results have a dictionary", expr.Format(e), coded)
		}
	}
}

func wards(r *rand.Rand, n int, constant bool) []schema.Value {
	out, first := make([]schema.Value, n), r.IntN(5)
	for i := range out {
		switch {
		case constant && i > 0:
			out[i] = out[0]
		case r.IntN(6) == 0:
			out[i] = schema.NullValue(schema.TypeVarchar)
		default:
			out[i] = schema.TextValue(fmt.Sprint("ward ", first+r.IntN(4)))
		}
	}
	return out
}

func checkDistinct(t *testing.T, entries *batch.Vector) {
	t.Helper()
	seen := map[schema.Value]bool{}
	for i := range entries.Len {
		seen[entries.Value(i)] = true
	}
	if len(seen) != entries.Len {
		t.Fatalf("%d of %d entries are distinct", len(seen), entries.Len)
	}
}
