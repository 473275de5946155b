package expr_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/timezone"
)

// Intervals give the same by column as by row: at the ends of months and of the calendar, and before 1970.
func TestDatesAreShiftedByColumn(t *testing.T) {
	berlin, err := timezone.Load("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	units := []string{"microsecond", "second", "minute", "hour", "day", "week", "month", "quarter", "year"}
	const day = 86_400_000_000

	r := rand.New(rand.NewPCG(4, 12))
	for round := range testtier.Scaled(3000) {
		typ := []schema.Type{schema.TypeDate, schema.TypeTimestamp}[round%2]
		first := []int64{19_700, -200, -719_162, 2_932_896 - 399}[r.IntN(4)]
		values := make([]schema.Value, 1+r.IntN(100))
		for i := range values {
			if values[i] = schema.IntValue(typ, first+r.Int64N(400)); typ.Kind == schema.Timestamp {
				values[i].I = values[i].I*day + r.Int64N(day)
			}
			if r.IntN(50) == 0 {
				values[i] = schema.NullValue(typ)
			}
		}

		count := []int64{r.Int64N(27) - 13, r.Int64N(20_000) - 10_000, 1 << 30, -1 << 62}[r.IntN(7)/2]
		counts := make([]schema.Value, len(values))
		for i := range counts {
			counts[i] = schema.Value{Type: schema.TypeInt64, I: count / (1 + r.Int64N(5)), Null: r.IntN(50) == 0}
		}
		e := callOf(t, []string{"date_add", "date_sub"}[r.IntN(2)], &expr.Column{Typ: typ},
			[]expr.Expr{num(count), &expr.Column{Index: 1, Typ: schema.TypeInt64}}[r.IntN(2)],
			&expr.Literal{Value: schema.TextValue(units[r.IntN(len(units))])})
		env := &expr.Env{Zone: []*time.Location{nil, time.UTC, berlin}[r.IntN(3)]}
		p, err := expr.Compile(e, env)
		if err != nil {
			t.Fatal(err)
		}

		in := &batch.Batch{Len: len(values), Cols: []*batch.Vector{
			encode(typ, batch.Encoding(r.IntN(2)), values), encode(schema.TypeInt64, batch.Encoding(r.IntN(2)), counts),
		}}
		got, err := p.Eval(in)
		if err != nil {
			t.Fatal(err)
		}
		for i, x := range values {
			one, err := expr.Compile(e, env) // a constant always takes the row function
			if err != nil {
				t.Fatal(err)
			}
			want, err := one.Eval(&batch.Batch{Len: 1, Cols: []*batch.Vector{batch.NewConst(x, 1), batch.NewConst(counts[i], 1)}})
			if err != nil || !same(got.Value(i), want.Value(0)) {
				t.Fatalf("%s of %v = %v, want %v (%v)", expr.Format(e), x, got.Value(i), want.Value(0), err)
			}
		}
	}
}
