package expr_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timezone"
)

// One program sees batches whose times advance, repeat and scatter, so its dictionaries grow, settle and are replaced.
// The reference has no dictionaries.
func TestFunctionsOfComputedCodes(t *testing.T) {
	zone, err := timezone.Load("Australia/Lord_Howe")
	if err != nil {
		t.Fatal(err)
	}
	call := func(name string, args ...expr.Expr) expr.Expr { return callOf(t, name, args...) }
	at := &expr.Column{Typ: schema.TypeTimestamp}
	earlier, seconds := call("date_sub", at, num(30), str("hour")), call("unix_timestamp", at)
	wide := lit(schema.IntValue(schema.DecimalType(12, 1), 123_456_789_012))
	for _, e := range []expr.Expr{
		call("str_to_date", call("date_format", at, str("%Y-%m-%d %H")), str("%Y-%m-%d %H")),
		call("str_to_date", call("concat", call("yearweek", earlier), str(" Sunday")), str("%X%V %W")),
		call("str_to_date", call("concat", call("date_format", earlier, str("%Y-%m")), str("-31")), str("%Y-%m-%d")),
		call("str_to_date", call("concat", call("date_format", at, str("%Y-%m")), str("-01")), str("%Y-%m-%d")),
		call("concat", call("lpad", call("hour", at), num(2), str("0")), str(":00")),
		call("concat_ws", str("/"), call("dayname", at), call("hour", earlier)),
		call("concat", call("yearweek", earlier, num(3)), str("-"), call("week", earlier, num(5))),
		call("concat_ws", str("/"), str("day"), call("dayname", earlier)),
		call("concat", call("div", seconds, num(86400)), str(" days")), call("concat", call("-", seconds), str(" s")),
		call("concat", call("round", call("sin", seconds), num(1)), str("%")),
		call("concat", call("*", call("%", seconds, num(7)), wide), str("x")),
		call("concat", call("*", call("%", seconds, num(7)), call("*", wide, wide)), str("x")),
	} {
		fast, err := expr.Compile(e, &expr.Env{Zone: zone})
		if err != nil {
			t.Fatal(err)
		}
		plain, err := expr.Compile(e, &expr.Env{Zone: zone, NoDictionary: true, NoKernels: true})
		if err != nil {
			t.Fatal(err)
		}

		r := rand.New(rand.NewPCG(5, 8))
		for round := range 120 {
			b := advancingTimes(r, round)
			got, err := fast.Eval(b)
			want, plainErr := plain.Eval(b)
			if err != nil || plainErr != nil {
				t.Fatal(err, plainErr)
			}
			for _, row := range b.Sel {
				if x, y := got.Value(int(row)), want.Value(int(row)); !same(x, y) {
					t.Fatalf("%s of %v = %v, want %v", expr.Format(e), b.Cols[0].Value(int(row)), x, y)
				}
			}
		}
	}
}

func advancingTimes(r *rand.Rand, round int) *batch.Batch {
	start := time.Date(2024, 12, 20+round/3*4, 0, 0, 0, 0, time.UTC).UnixMicro()
	span := []time.Duration{time.Minute, 40 * time.Hour, 9000 * time.Hour}[r.IntN(9)/4].Microseconds()
	values, b := make([]schema.Value, 1+r.IntN(300)), &batch.Batch{Sel: []int32{}}
	for i := range values {
		values[i] = schema.Value{Type: schema.TypeTimestamp, I: start + r.Int64N(span), Null: r.IntN(20) < round%3}
		if r.IntN(4) >= round%4 {
			b.Sel = append(b.Sel, int32(i))
		}
	}
	b.Len, b.Cols = len(values), []*batch.Vector{encode(schema.TypeTimestamp, batch.Encoding(r.IntN(2)), values)}
	return b
}
