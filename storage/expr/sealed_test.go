package expr_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Another node gets a sealed expression in its wire form, together with the reader's time zone.
func TestSealedOnAnotherNode(t *testing.T) {
	newYearsEve := schema.IntValue(schema.TypeTimestamp, time.Date(2025, 12, 31, 23, 0, 0, 0, time.UTC).UnixMicro())
	for _, c := range []struct {
		function string
		operand  schema.Value
		lenient  bool
		want     string
	}{
		{"year", newYearsEve, false, "2025"},
		{"abs", schema.IntValue(schema.TypeInt64, math.MinInt64), true, "NULL"},
		{"abs", schema.IntValue(schema.TypeInt64, math.MinInt64), false, "an expression of a view fails"},
		{"abs", schema.TextValue("7 secret"), false, "7"},
	} {
		e, err := expr.NewCall(c.function, &expr.Column{Index: 1, Typ: c.operand.Type})
		if err == nil {
			e, _, err = expr.Decode(expr.Append(nil, expr.Seal(e, c.lenient)))
		}
		if err != nil {
			t.Fatal(err)
		}

		env := &expr.Env{Zone: time.FixedZone("east", 9*3600), Warnings: &expr.Warnings{}}
		p, err := expr.Compile(e, env)
		if err != nil {
			t.Fatal(err)
		}
		v, err := p.Eval(&batch.Batch{Len: 1, Cols: []*batch.Vector{nil, batch.NewConst(c.operand, 1)}})
		got := fmt.Sprint(err)
		if err == nil {
			got = v.Value(0).String()
		}
		if !strings.HasPrefix(got, c.want) || strings.Contains(got, "secret") || len(env.Warnings.Since(0)) > 0 {
			t.Errorf("%s: got %s and %v, want %s", expr.Format(e), got, env.Warnings.Since(0), c.want)
		}
	}
}
