package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A class is replaced from a table, unless parentheses hide it. Both ways give the same texts.
func TestReplaceCharacterClass(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 27))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	texts := batch.NewBuilder(schema.TypeVarchar, 200)
	for range 200 {
		var s string
		for range r.IntN(9) {
			s += one("0", "7", "9", "-", " ", "\n", "a", "k", "K", "\u212a", "ä", "日", "٣", "\xff", "\ufffd")
		}
		texts.Bytes([]byte(s))
	}
	b := &batch.Batch{Len: 200, Cols: []*batch.Vector{texts.Finish()}}

	for range 400 {
		pattern := one(`[^0-9]`, `\D`, `\s`, `\w`, `[-. ]`, `-`, `k`, `[kK]`, `[ä日]`, `[^\x00-\x7f]`, `\pL`, `.`, `[79]`) +
			one("", "+", "+?", "*")
		rest := []expr.Expr{str(one("", "_", "ää", "$0")), num(r.Int64N(3)), num(r.Int64N(3)), str(one("c", "i"))}
		rest = rest[:1+r.IntN(4)]
		replace := func(pattern string) *batch.Vector {
			args := append([]expr.Expr{&expr.Column{Typ: schema.TypeVarchar}, str(pattern)}, rest...)
			e, err := expr.NewCall("regexp_replace", args...)
			if err != nil {
				t.Fatal(err)
			}
			p, err := expr.Compile(e, nil)
			if err != nil {
				t.Fatal(err)
			}
			v, err := p.Eval(b)
			if err != nil {
				t.Fatal(err)
			}
			return v
		}

		got, want := replace(pattern), replace("("+pattern+")")
		for i := range b.Len {
			if got.Value(i) != want.Value(i) {
				t.Fatalf("%s in %q gives %q, not %q", pattern, b.Cols[0].Bytes(i), got.Bytes(i), want.Bytes(i))
			}
		}
	}
}
