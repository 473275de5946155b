package expr_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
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

// Flat results are copied in moves of a fixed size, so lengths around that size must come out whole.
func TestChoicesOfTextsOfEveryLength(t *testing.T) {
	a, b := &expr.Column{Typ: schema.TypeVarchar}, &expr.Column{Index: 1, Typ: schema.TypeVarchar}
	e, r := callOf(t, "coalesce", a, b), rand.New(rand.NewPCG(3, 9))
	p, err := expr.Compile(e, nil)
	if err != nil {
		t.Fatal(err)
	}

	for round := range 100 {
		in, values := &batch.Batch{Len: 1 + r.IntN(60), Cols: make([]*batch.Vector, 2)}, make([][]schema.Value, 2)
		for k := range values {
			for range in.Len {
				v := schema.TextValue(strings.Repeat(fmt.Sprint(r.Uint64()), 9)[:r.IntN(70)])
				if r.IntN(3) == 0 {
					v = schema.NullValue(schema.TypeVarchar)
				}
				values[k] = append(values[k], v)
			}
			in.Cols[k] = encode(schema.TypeVarchar, []batch.Encoding{batch.Flat, batch.Dict}[round>>k&1], values[k])
		}
		checkBatch(t, p, e, &expr.Env{NoDictionary: true}, in, values)
	}
}

// A long constant is refused before it is copied for every row.
func TestChoiceOfLongConstantExceedsTheBatch(t *testing.T) {
	long := &expr.Literal{Value: schema.TextValue(strings.Repeat("x", expr.MaxTextBytes))}
	p, err := expr.Compile(callOf(t, "coalesce", &expr.Column{Typ: schema.TypeVarchar}, long), nil)
	if err != nil {
		t.Fatal(err)
	}
	values := slices.Repeat([]schema.Value{schema.NullValue(schema.TypeVarchar), schema.TextValue("HB")}, 4096)
	in := &batch.Batch{Len: len(values), Cols: []*batch.Vector{encode(schema.TypeVarchar, batch.Flat, values)}}
	if _, err := p.Eval(in); !expr.IsBatchTooLarge(err) {
		t.Errorf("got %v", err)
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
