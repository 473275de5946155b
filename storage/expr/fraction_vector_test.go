package expr_test

import (
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// exactColumns returns numbers of a few bits, with runs of larger ones, so that tiles differ in the checks they need.
func exactColumns(r *rand.Rand, rows int) *batch.Batch {
	b := &batch.Batch{Len: rows}
	for _, typ := range []schema.Type{schema.TypeInt64, schema.DecimalType(18, 2), schema.DecimalType(24, 1)} {
		column, nulls, size := batch.NewBuilder(typ, rows), r.IntN(2) == 0, 0
		for i := range rows {
			if i%400 == 0 {
				size = []int{2, 2, 12, 31, 59}[r.IntN(5)]
			}
			x := r.Int64N(2<<size) - 1<<size
			if typ.Kind == schema.Int64 && size == 59 && i%50 == 0 {
				x = math.MinInt64 + r.Int64N(2)
			}
			w := decimal.FromInt64(x)
			if size == 31 { // beyond 64 bits, in the wide column
				w = decimal.MulInt64(x, r.Int64N(1<<48))
			}
			column.Value(schema.Value{Type: typ, I: x, W: w, Null: nulls && r.IntN(9) == 0})
		}
		b.Cols = append(b.Cols, column.Finish())
	}
	for i := 0; i < rows && b.Cols[0].Valid != nil; i += 1 + r.IntN(2) {
		b.Sel = append(b.Sel, int32(i))
	}
	return b
}

// exactValue returns nil for NULL.
func exactValue(v schema.Value) *big.Rat {
	if v.Null {
		return nil
	}
	return new(big.Rat).SetFrac(v.Wide().Big(), decimal.Pow10(int(v.Type.Scale)).Big())
}

func exactResult(op string, x, y *big.Rat) *big.Rat {
	switch z := new(big.Rat); {
	case x == nil || y == nil || op == "/" && y.Sign() == 0:
		return nil
	case op == "floor":
		return z.SetInt(new(big.Int).Div(x.Num(), x.Denom()))
	case op == "ceil":
		return z.Neg(exactResult("floor", z.Neg(x), y))
	case op == "<" && x.Cmp(y) < 0:
		return z.SetInt64(1)
	case op == "<":
		return z
	case op == "least":
		return slices.MinFunc([]*big.Rat{x, y}, (*big.Rat).Cmp)
	case op == "greatest":
		return slices.MaxFunc([]*big.Rat{x, y}, (*big.Rat).Cmp)
	default:
		return map[string]func(x, y *big.Rat) *big.Rat{"+": z.Add, "-": z.Sub, "*": z.Mul, "/": z.Quo}[op](x, y)
	}
}

// TestQuotientsOfManyRows compares (a / b) op c with rational arithmetic, over several tiles.
func TestQuotientsOfManyRows(t *testing.T) {
	r, compared := rand.New(rand.NewPCG(5, 8)), 0
	for range testtier.Scaled(600) {
		b, op := exactColumns(r, 1300), []string{"+", "-", "*", "/", "<", "floor", "ceil", "least", "greatest"}[r.IntN(9)]
		var leaves [3]expr.Expr
		var values [3]*batch.Vector
		for i := range leaves {
			c := r.IntN(3)
			leaves[i], values[i] = &expr.Column{Index: c, Typ: b.Cols[c].Type}, b.Cols[c]
			if v := values[i].Value(r.IntN(b.Len)); i > 0 && !v.Null && r.IntN(3) == 0 {
				leaves[i], values[i] = &expr.Literal{Value: v}, batch.NewConst(v, b.Len)
			}
		}

		got, err := evalQuotient(t, op, leaves, b)
		for k := 0; err == nil && k < b.NumSelected(); k++ { // an error means that a result is out of range
			row := k
			if b.Sel != nil {
				row = int(b.Sel[k])
			}
			x, y, z := values[0].Value(row), values[1].Value(row), values[2].Value(row)
			if op == "floor" || op == "ceil" {
				z = x
			}
			want := exactResult(op, exactResult("/", exactValue(x), exactValue(y)), exactValue(z))
			have, digits := exactValue(got.Value(row)), int(got.Type.Scale)
			if want != nil {
				want.SetString(want.FloatString(digits))
			}
			if compared++; (have == nil) != (want == nil) || have != nil && have.Cmp(want) != 0 {
				t.Fatalf("(%v / %v) %s %v is %v, not %v", x, y, op, z, want, have)
			}
		}
	}
	if compared < testtier.Scaled(400_000) {
		t.Errorf("only %d rows were compared", compared)
	}
}

func evalQuotient(t *testing.T, op string, leaves [3]expr.Expr, b *batch.Batch) (*batch.Vector, error) {
	t.Helper()
	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatal(err)
		}
		return expr.AdjustQuotientScale(e, 4)
	}
	args := []expr.Expr{call("/", leaves[0], leaves[1]), leaves[2]}
	if op == "floor" || op == "ceil" {
		args = args[:1]
	}
	e := call(op, args...)
	if op == "least" || op == "greatest" { // only a further step needs their exact value
		e = call("+", e, num(0))
	}
	p, err := expr.Compile(e, nil)
	if err != nil {
		t.Fatal(err)
	}
	return p.Eval(b)
}

// The two parts that SUM adds give the quotient to 18 more digits, whatever the sizes of its operands.
func TestSplitFractionOfManyRows(t *testing.T) {
	r := rand.New(rand.NewPCG(6, 8))
	for range testtier.Scaled(200) {
		b, i, k := exactColumns(r, 1300), r.IntN(3), r.IntN(3)
		scale := []int{4, 4, 11, 16, 17}[r.IntN(5-2*(i/2))] // the wide column leaves room for 11
		typ := schema.DecimalType(38, scale)
		column := func(c int) expr.Expr { return &expr.Column{Index: c, Typ: b.Cols[c].Type} }
		rounded, residue := expr.SplitFraction(expr.DivideExactly(column(i), column(k)), typ)
		var parts []*batch.Vector
		for _, e := range []expr.Expr{rounded, residue} {
			p, err := expr.Compile(e, nil)
			if err != nil {
				t.Fatal(err)
			}
			v, err := p.Eval(b)
			if err != nil {
				t.Fatal(err)
			}
			parts = append(parts, v)
		}

		for row := range b.Len {
			if _, selected := slices.BinarySearch(b.Sel, int32(row)); b.Sel != nil && !selected {
				continue
			}
			want := exactResult("/", exactValue(b.Cols[i].Value(row)), exactValue(b.Cols[k].Value(row)))
			first, rest := exactValue(parts[0].Value(row)), exactValue(parts[1].Value(row))
			if want == nil && first == nil && rest == nil {
				continue
			}
			left := new(big.Rat).Sub(want, first)
			left.SetString(left.FloatString(scale + 18))
			if shown, _ := new(big.Rat).SetString(want.FloatString(scale)); first.Cmp(shown) != 0 ||
				left.Mul(left, new(big.Rat).SetInt(decimal.Pow10(scale+18).Big())).Cmp(rest) != 0 {
				t.Fatalf("%v is split into %v and %v", want, first, rest)
			}
		}
	}
}
