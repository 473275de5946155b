package expr_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/timezone"
)

func drawNumberType(t *rapid.T) schema.Type {
	if rapid.Bool().Draw(t, "decimal") {
		p := rapid.SampledFrom([]int{3, 9, 18, 19, 30, 38}).Draw(t, "precision")
		return schema.DecimalType(p, min(p, rapid.SampledFrom([]int{0, 1, 2, 6, 20}).Draw(t, "scale")))
	}
	return rapid.SampledFrom([]schema.Type{schema.TypeInt32, schema.TypeInt64, schema.TypeDouble}).Draw(t, "type")
}

func drawNumber(t *rapid.T, typ schema.Type) schema.Value {
	v, x := schema.Value{Type: typ}, rapid.OneOf(rapid.Int64Range(-2500, 2500), rapid.Int64()).Draw(t, "x")
	switch {
	case x%11 == 5:
		return schema.NullValue(typ)
	case typ.Kind == schema.Double:
		v.F = float64(x) * rapid.SampledFrom([]float64{1, 0.125, 0.001, 1e289}).Draw(t, "unit")
	case typ.Class() == schema.ClassInt128:
		v.W = decimal.FromInt64(x)
	case typ.Kind == schema.Decimal:
		v.I = x % decimal.Pow10Int64[typ.Precision]
	case typ.Kind == schema.Int32:
		v.I = x % math.MaxInt32
	default:
		v.I = x
	}
	return v
}

// TestNumbersByColumn compares the column kernels with the row functions, which constants always take.
func TestNumbersByColumn(t *testing.T) {
	for _, name := range []string{
		"cast", "abs", "ceil", "floor", "round", "truncate", "negate", "%", "div", "+", "-", "*", "/", "least",
		"sqrt", "ln", "exp", "log", "log2", "log10", "pow",
	} {
		t.Run(name, func(t *testing.T) { rapid.Check(t, func(t *rapid.T) { numbersByColumn(t, name) }) })
	}
}

func numbersByColumn(t *rapid.T, name string) {
	x, y := &expr.Column{Typ: drawNumberType(t)}, &expr.Column{Index: 1, Typ: drawNumberType(t)}
	var e expr.Expr
	var err error
	switch name {
	case "cast":
		if e = x; x.Typ != y.Typ {
			e = &expr.Cast{Operand: x, To: y.Typ}
		}
	case "abs", "ceil", "floor", "sqrt", "ln", "exp", "log", "log2", "log10":
		e, err = expr.NewCall(name, x)
	case "negate":
		e, err = expr.NewCall("-", x)
	case "round", "truncate":
		digits := schema.IntValue(schema.TypeInt64, rapid.Int64Range(-20, 8).Draw(t, "digits"))
		e, err = expr.NewCall(name, x, &expr.Literal{Value: digits})
	case "pow":
		y := rapid.SampledFrom([]float64{2, 3, 1.0 / 3, -0.411, 0}).Draw(t, "exponent")
		e, err = expr.NewCall(name, x, &expr.Literal{Value: schema.Value{Type: schema.TypeDouble, F: y}})
	case "%", "div":
		e, err = expr.NewCall(name, x, &expr.Literal{Value: drawNumber(t, y.Typ)})
	default:
		e, err = expr.NewCall(name, x, y)
	}
	if err != nil {
		t.Fatal(err)
	}

	var rows [][]schema.Value
	for range rapid.SampledFrom([]int{3, 3, 9}).Draw(t, "rows") { // 9 fill vector registers
		rows = append(rows, []schema.Value{drawNumber(t, x.Typ), drawNumber(t, y.Typ)})
	}
	if got, want := byColumnAndByRow(t, e, nil, rows); got != want {
		t.Fatalf("%s over %v:\nby column %s\nby row    %s", expr.Format(e), rows, got, want)
	}
}

// Most of these doubles print as a tie, which their binary value misses on one side or the other.
func TestCastOfDoubleTies(t *testing.T) {
	var rows [][]schema.Value
	for i := range 4000 {
		x := float64((i-2000)*5+i%4*i*i*i*20) / 1000
		rows = append(rows, []schema.Value{{Type: schema.TypeDouble, F: x}})
	}
	e := &expr.Cast{Operand: &expr.Column{Typ: schema.TypeDouble}, To: schema.DecimalType(18, 2)}
	if got, want := byColumnAndByRow(t, e, nil, rows); got != want || got == "fails" {
		t.Errorf("by column %.200s\nby row    %.200s", got, want)
	}
}

// Many of these quotients are within rounding of a whole number.
func TestRemainderOfDoubles(t *testing.T) {
	mod := callOf(t, "%", &expr.Column{Typ: schema.TypeDouble}, &expr.Column{Index: 1, Typ: schema.TypeDouble})
	r := rand.New(rand.NewPCG(7, 11))
	var rows [][]schema.Value
	var want string
	for i := range 3000 {
		b := math.Ldexp(r.NormFloat64(), []int{0, -1060, 900}[i%3])
		a := b * float64(r.Int64()>>r.IntN(64)) * []float64{1, -1, r.Float64()}[r.IntN(3)]
		if i%500 == 0 {
			b = math.Inf(1)
		}
		rows = append(rows, []schema.Value{schema.FloatValue(a), schema.FloatValue(b)})
		want += fmt.Sprint(schema.FloatValue(math.Mod(a, b)+0), " ")
	}
	if got, _ := byColumnAndByRow(t, mod, nil, rows); got != want {
		t.Errorf("got  %.300s\nwant %.300s", got, want)
	}
}

// TestExpressionsOfTheDay crosses a new year and a change of clocks. Its reference has no dictionaries.
func TestExpressionsOfTheDay(t *testing.T) {
	zone, err := timezone.Load("America/Sao_Paulo")
	if err != nil {
		t.Fatal(err)
	}
	var rows [][]schema.Value
	for i := range testtier.Size(t, 200, 2000) {
		at := time.Date(2017, 12, 20, i, 30, 0, 0, time.UTC).UnixMicro()
		rows = append(rows, []schema.Value{{Type: schema.TypeTimestamp, I: at, Null: i%97 == 0}})
	}

	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	at, three := &expr.Column{Typ: schema.TypeTimestamp}, &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 3)}
	for _, e := range []expr.Expr{
		call("yearweek", at, three), call("week", at, call("month", at)), call("week", at, call("hour", at)),
		call("concat", call("year", at), call("quarter", at)), call("concat", call("date", at), call("hour", at)),
		call("coalesce", call("/", call("day", at), call("weekday", at)), three),
		call("left", at, num(7)), call("left", at, num(10)), call("left", at, num(12)), call("left", at, num(-1)),
		call("substring", at, num(6), num(5)), call("substring", at, num(6), num(7)), call("substring", at, num(-8), three),
		call("like", at, str("2018-0_-1%")), call("like", at, str("2018-01-02 0%")), call("like", at, str("%:30%")),
		call("like", at, str("2018-01-02")), call("unix_timestamp", at),
		call("str_to_date", call("concat", call("date_format", at, str("%Y-%m")), str("-01")), str("%Y-%m-%d")),
		call("str_to_date", call("concat", call("date_format", at, str("%Y-%m")), str("-31")), str("%Y-%m-%d")),
		call("concat", call("dayname", at), call("monthname", at)), call("lower", call("date_format", at, str("%a %H"))),
	} {
		got, _ := byColumnAndByRow(t, e, &expr.Env{Zone: zone}, rows)
		_, want := byColumnAndByRow(t, e, &expr.Env{Zone: zone, NoDictionary: true}, rows)
		if got != want || got == "fails" {
			t.Errorf("%s:\nby day %.200s\nby row %.200s", expr.Format(e), got, want)
		}
	}
}

// TestTruncByColumn covers a change of clocks at midnight, and a wall clock before the first valid date.
func TestTruncByColumn(t *testing.T) {
	zone, err := timezone.Load("America/Sao_Paulo")
	if err != nil {
		t.Fatal(err)
	}
	for _, start := range []time.Time{
		time.Date(2017, 10, 14, 0, 0, 0, 0, time.UTC), time.Date(1966, 2, 20, 0, 0, 0, 0, time.UTC), {},
	} {
		var rows [][]schema.Value
		for hour := range 500 {
			at := start.Add(time.Duration(hour) * (time.Hour - 123456*time.Microsecond)).UnixMicro()
			rows = append(rows, []schema.Value{{Type: schema.TypeTimestamp, I: at, Null: hour%50 == 9}})
		}
		for name, units := range map[string][]string{
			"date_trunc": {"microsecond", "second", "minute", "hour", "day", "week", "month", "quarter", "year"},
			"date_bin":   {"7 minutes", "5 hours", "11 days", "2 months", "9000000 days"},
		} {
			for _, unit := range units {
				e := callOf(t, name, str(unit), &expr.Column{Typ: schema.TypeTimestamp})
				for _, env := range []*expr.Env{nil, {Zone: zone}} {
					if got, want := byColumnAndByRow(t, e, env, rows); got != want {
						t.Errorf("%s from %v:\nby column %.300s\nby row    %.300s", unit, start, got, want)
					}
				}
			}
		}
	}
}

// byColumnAndByRow returns the results of both ways, or "fails".
func byColumnAndByRow(t rapid.TB, e expr.Expr, env *expr.Env, rows [][]schema.Value) (byColumn, byRow string) {
	eval := func(b *batch.Batch) string {
		p, err := expr.Compile(e, env)
		if err != nil {
			t.Fatal(err)
		}
		v, err := p.Eval(b)
		if err != nil {
			return "fails"
		}
		var text strings.Builder
		for i := range b.Len {
			fmt.Fprint(&text, v.Value(i), " ")
		}
		return text.String()
	}

	all := &batch.Batch{Len: len(rows)}
	for c, first := range rows[0] {
		b := batch.NewBuilder(first.Type, len(rows))
		for _, row := range rows {
			b.Value(row[c])
		}
		all.Cols = append(all.Cols, b.Finish())
	}

	var texts []string
	for _, row := range rows {
		one := &batch.Batch{Len: 1}
		for _, v := range row {
			one.Cols = append(one.Cols, batch.NewConst(v, 1))
		}
		text := eval(one)
		if text == "fails" {
			return eval(all), text
		}
		texts = append(texts, text)
	}
	return eval(all), strings.Join(texts, "")
}
