package expr

import (
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// drawWide returns a positive number of up to size bits, often next to a power of two.
func drawWide(r *rand.Rand, size int) *big.Int {
	size = 1 + r.IntN(size)
	x := decimal.Int128{Hi: r.Int64(), Lo: r.Uint64()}.Big()
	x.Rsh(x, uint(128-size+r.IntN(2)*r.IntN(size))).Add(x, big.NewInt(1))
	return x.Sub(new(big.Int).Lsh(big.NewInt(1), uint(size)), x)
}

// Estimates are most likely wrong next to a whole or half quotient, so many numerators are put there.
func TestLongDivisionOfWideRatios(t *testing.T) {
	r := rand.New(rand.NewPCG(14, 29))
	for range 50_000 {
		num, den, digits := drawWide(r, 125), drawWide(r, 126), r.IntN(decimal.MaxDigits+1)
		if r.IntN(2) == 0 {
			half := new(big.Int).Rsh(new(big.Int).Add(den, big.NewInt(1)), 1)
			num.Sub(num, new(big.Int).Rem(num, half)).Add(num, big.NewInt(r.Int64N(3)-1))
		}
		var x wideRatio
		x.num, _ = decimal.FromBig(num.Mul(num, big.NewInt(1-2*r.Int64N(2))))
		x.den, _ = decimal.FromBig(den)

		mode := []kernel.Rounding{kernel.HalfAwayFromZero, kernel.TowardZero, kernel.Floor, kernel.Ceiling}[r.IntN(4)]
		want := term{num: *num, den: *den}
		want.roundBig(digits, mode)
		q, rest, fits := x.rounded(digits, mode)
		if fits != (want.num.BitLen() < 128) || fits && (q.Big().Cmp(&want.num) != 0 || rest.Big().Cmp(&want.spare) != 0) {
			t.Fatalf("%v to %d digits is %v and %v (%v), want %v and %v", x, digits, q, rest, fits, &want.num, &want.spare)
		}
	}
}

func longDecimals(r *rand.Rand, rows int) *batch.Batch {
	b := &batch.Batch{Len: rows}
	for _, scale := range []int{0, 2, 16, 17} {
		column, size := batch.NewBuilder(schema.DecimalType(38, scale), rows), []int{3, 40, 70, 100, 126}[r.IntN(5)]
		for range rows {
			x := drawWide(r, size)
			w, _ := decimal.FromBig(x.Mul(x, big.NewInt([]int64{-1, -1, 0, 1, 1, 1, 1}[r.IntN(7)])))
			column.Int128(w)
		}
		b.Cols = append(b.Cols, column.Finish())
	}
	return b
}

func drawFraction(r *rand.Rand, b *batch.Batch, depth int) Expr {
	if c := r.IntN(len(b.Cols)); depth == 0 {
		return &Column{Index: c, Typ: b.Cols[c].Type}
	}
	op, operands := []string{"+", "-", "*", "/", "/", "%", "abs"}[r.IntN(7)], []Expr{drawFraction(r, b, depth-1)}
	if op != "abs" {
		operands = append(operands, drawFraction(r, b, r.IntN(depth)))
	}
	return fractionCall(op, schema.TypeBinary, operands...)
}

func drawFractionCall(r *rand.Rand, b *batch.Batch) *Call {
	f, places := drawFraction(r, b, 1+r.IntN(3)), r.IntN(1+r.IntN(27))-1
	digits := intConst(int64(places))
	return []Expr{
		fractionCall([]string{"round", "floor", "ceil", "truncate"}[r.IntN(4)], schema.DecimalType(38, max(places, 0)),
			f, digits),
		fractionCall("sign", schema.TypeInt64, f),
		fractionCall("residue", schema.TypeInt64, f, digits),
		fractionCall("double", schema.TypeDouble, f),
	}[r.IntN(6)%4].(*Call)
}

// compareNodes evaluates one row at a time, since many are out of range. It returns how many were not.
func compareNodes(t *testing.T, e Expr, b *batch.Batch, fast, slow node) (compared int) {
	t.Helper()
	for row := range b.Len {
		got, errFast := fast.eval(b, []int32{int32(row)})
		want, errSlow := slow.eval(b, []int32{int32(row)})
		if (errFast == nil) != (errSlow == nil) {
			t.Fatalf("%s in row %d: errors %v and %v", Format(e), row, errFast, errSlow)
		}
		if errFast == nil && got.Value(row) != want.Value(row) {
			t.Fatalf("%s in row %d is %v, want %v", Format(e), row, got.Value(row), want.Value(row))
		}
		compared += boolInt(errFast == nil)
	}
	return compared
}

// Without kernels, only math/big computes.
func TestFractionsOfLongDecimals(t *testing.T) {
	r, compared := rand.New(rand.NewPCG(15, 29)), 0
	for range 2500 {
		b := longDecimals(r, 20)
		encoded, err := Compile(DivideExactly(drawFraction(r, b, 0), drawFraction(r, b, 0)), nil)
		if err != nil {
			t.Fatal(err)
		}
		column, err := encoded.Eval(b)
		if err != nil {
			t.Fatal(err)
		}
		b.Cols = append(b.Cols, column)

		e := drawFractionCall(r, b)
		fast, errFast := compileFractions(e, &Env{})
		slow, errSlow := compileFractions(e, &Env{NoKernels: true})
		if errFast != nil || errSlow != nil {
			t.Fatal(errFast, errSlow)
		}
		if r.IntN(3) > 0 {
			fast.(*fractionNode).outgrowRatios()
		}
		compared += compareNodes(t, e, b, fast, slow)
	}
	if compared < 30_000 {
		t.Errorf("only %d rows were compared", compared)
	}
}

func TestArithmeticOfLongDecimals(t *testing.T) {
	r, before := rand.New(rand.NewPCG(17, 29)), wayWideArithmetic.Hits()
	for range 5000 {
		b := longDecimals(r, 3)
		e, err := NewCall([]string{"+", "-", "*"}[r.IntN(3)], drawFraction(r, b, 0), drawFraction(r, b, 0))
		if err != nil {
			t.Fatal(err)
		}
		c := e.(*Call)
		args, err := compileAll(c.Operands, &Env{})
		if err != nil {
			t.Fatal(err)
		}
		compareNodes(t, c, b, newArithmeticNode(c, args), newRowNode(c, args, true, arithmeticRow(c)))
	}
	if hits := wayWideArithmetic.Hits() - before; hits < 2000 {
		t.Errorf("only %d batches were computed in 128 bits", hits)
	}
}
