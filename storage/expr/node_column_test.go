package expr_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/timezone"
	"pgregory.net/rapid"
)

func callOf(t rapid.TB, name string, args ...expr.Expr) expr.Expr {
	e, err := expr.NewCall(name, args...)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// Wide decimals pass from node to node in 64 bits, and in 128 from the first one that does not fit.
func TestNestedDecimalsByColumn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x, y := &expr.Column{Typ: drawNumberType(t)}, &expr.Column{Index: 1, Typ: drawNumberType(t)}
		e := callOf(t, rapid.SampledFrom([]string{"*", "+", "-"}).Draw(t, "inner"), x, y)
		for range 2 {
			name := rapid.SampledFrom([]string{"*", "+", "-", "abs", "floor", "<", "=", "<=>"}).Draw(t, "outer")
			if name == "abs" || name == "floor" {
				e = callOf(t, name, e)
			} else {
				others := []expr.Expr{y, callOf(t, "*", x, y), &expr.Literal{Value: drawNumber(t, x.Typ)}}
				e = callOf(t, name, e, others[rapid.IntRange(0, 2).Draw(t, "other")])
			}
		}

		var rows [][]schema.Value
		for range 2 {
			rows = append(rows, []schema.Value{drawNumber(t, x.Typ), drawNumber(t, y.Typ)})
		}
		rows = slices.Repeat(rows, 20) // enough for the assembly kernels
		if got, want := byColumnAndByRow(t, e, nil, rows); got != want {
			t.Fatalf("%s over %v:\nby column %s\nby row    %s", expr.Format(e), rows[:2], got, want)
		}
	})
}

// Texts are compared by their first bytes, and functions move into a CASE; the row functions do neither.
func TestTextsByColumn(t *testing.T) {
	a, b := &expr.Column{Typ: schema.TypeVarchar}, &expr.Column{Index: 1, Typ: schema.TypeVarchar}
	word := &expr.Literal{Value: schema.TextValue("haemolysed")}
	choice := callOf(t, "if", callOf(t, "<", a, b), a, callOf(t, "coalesce", b, word))
	list := []expr.Expr{
		callOf(t, "<=", a, b), callOf(t, "<>", a, b), callOf(t, ">", a, word), callOf(t, "length", a),
		callOf(t, "char_length", callOf(t, "concat", a, b)), callOf(t, ">=", choice, word),
		callOf(t, "=", callOf(t, "upper", choice), word), callOf(t, "is null", callOf(t, "nullif", a, b)),
		callOf(t, "upper", a), callOf(t, "lower", callOf(t, "concat", a, b)),
		callOf(t, "left", a, num(9)), callOf(t, "right", a, num(10)), callOf(t, "substring", a, num(-9), num(3)),
		callOf(t, "trim", a), callOf(t, "rtrim", a, str("sed")), callOf(t, "substring_index", a, str("y"), num(-1)),
		&expr.In{Operand: a, List: []schema.Value{schema.TextValue(""), schema.TextValue("haemolysed")}},
		callOf(t, "like", callOf(t, "greatest", a, b), str("%a%s%")),
		&expr.In{Operand: callOf(t, "least", a, b), List: []schema.Value{schema.TextValue("a")}, Negate: true},
		&expr.In{Operand: choice, List: []schema.Value{schema.TextValue("a")}, HasNull: true, Negate: true},
	}
	pool := []schema.Value{schema.NullValue(schema.TypeVarchar)}
	for _, s := range []string{
		"", " a ", "a", "a\x00", "@AZ[`az{\x7f", "haemolys", "haemolysed", "haemolysis", "hämolytisch", "z",
	} {
		pool = append(pool, schema.TextValue(s))
	}

	r := rand.New(rand.NewPCG(9, 1))
	for round := range testtier.Size(t, 25, 100) {
		in, values := &batch.Batch{Len: 1 + r.IntN(80)}, make([][]schema.Value, 2)
		for c := range values {
			for range in.Len {
				values[c] = append(values[c], pool[r.IntN(len(pool)-round%3)])
			}
			in.Cols = append(in.Cols, encode(schema.TypeVarchar, batch.Encoding(r.IntN(2)), values[c]))
		}
		for _, e := range list {
			p, err := expr.Compile(e, nil)
			if err != nil {
				t.Fatal(err)
			}
			for _, in.Sel = range [][]int32{nil, {int32(in.Len - 1)}} {
				checkBatch(t, p, e, &expr.Env{NoDictionary: true}, in, values)
			}
		}
	}
}

// Hours are formatted once each, also before 1970 and where clocks change by half an hour.
func TestHoursAreFormatted(t *testing.T) {
	zone, err := timezone.Load("Australia/Lord_Howe")
	if err != nil {
		t.Fatal(err)
	}
	e := callOf(t, "date_format", &expr.Column{Typ: schema.TypeTimestamp},
		&expr.Literal{Value: schema.TextValue("%Y-%m-%d %H:00 %p")})
	for _, start := range []time.Time{time.Unix(-90_000, 0), time.Date(2024, 4, 6, 0, 0, 0, 0, time.UTC)} {
		var rows [][]schema.Value
		want := ""
		for i := range 300 {
			at := start.Add(time.Duration(i) * 10 * time.Minute)
			rows = append(rows, []schema.Value{schema.IntValue(schema.TypeTimestamp, at.UnixMicro())})
			want += at.In(zone).Format("2006-01-02 15:00 PM ")
		}
		if byColumn, byRow := byColumnAndByRow(t, e, &expr.Env{Zone: zone}, rows); byColumn != want || byRow != want {
			t.Errorf("by column %s\nby row %s\nwant %s", byColumn, byRow, want)
		}
	}
}

// Long IN lists go through a bitmap or a Bloom filter, whose false positives must not count.
func TestLongInLists(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 2))
	for _, step := range []int64{1, 1 << 40} {
		in := &expr.In{Operand: &expr.Column{Typ: schema.TypeInt64}}
		for k := range int64(40) {
			in.List = append(in.List, schema.IntValue(schema.TypeInt64, (100*k-2000)*step))
		}
		v, want := &batch.Vector{Type: schema.TypeInt64, Len: 8000}, []int32{}
		for row := range int32(v.Len) {
			k := r.Int64N(6000) - 3000
			if v.I = append(v.I, k*step); k%100 == 0 && k >= -2000 && k < 2000 {
				want = append(want, row)
			}
		}

		p, err := expr.Compile(in, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := p.Filter(&batch.Batch{Len: v.Len, Cols: []*batch.Vector{v}})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("step %d: %d rows, want %d: %v", step, len(got), len(want), err)
		}
	}
}
