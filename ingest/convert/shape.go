package convert

import (
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// shape describes a plain number, -?digits(.digits)?, apart from its digits: -12.50 is negative and has 2 whole and 2
// fraction digits. A column has few shapes, so whether its cells fit a type or add evidence is decided once per shape.
// Any other cell has the shape 0.
type shape uint16

const (
	shapeScaleShift = 5
	shapeNegative   = 1 << 10
	shapeZero       = 1 << 11 // the first digit is 0
	shapeCount      = 1 << 12

	maxPlainBytes = 24
)

func (s shape) whole() int { return int(s & 31) }
func (s shape) scale() int { return int(s >> shapeScaleShift & 31) }

// hasFraction reports whether the number with these digits is not whole.
func (s shape) hasFraction(digits int64) bool {
	if s.scale() > schema.MaxInt64Digits {
		return digits != 0
	}
	return digits%decimal.Pow10Int64[s.scale()] != 0
}

// shapeOf returns the shape of a cell and its digits as an integer, which must be below 2^63.
func shapeOf(cell []byte, point byte) (s shape, digits int64) {
	if len(cell) > maxPlainBytes {
		return 0, 0
	}
	if len(cell) > 0 && cell[0] == '-' {
		s, cell = shapeNegative, cell[1:]
	}

	whole, scale := len(cell), 0
	for i, c := range cell {
		switch d := c - '0'; {
		case d <= 9 && digits <= math.MaxInt64/10 && digits*10+int64(d) >= 0:
			digits = digits*10 + int64(d)
		case c == point && scale == 0 && i+1 < len(cell):
			whole, scale = i, len(cell)-1-i
		default:
			return 0, 0
		}
	}

	if whole == 0 {
		return 0, 0
	}
	if cell[0] == '0' {
		s |= shapeZero
	}
	return s | shape(whole|scale<<shapeScaleShift), digits
}

// plainNumbers holds the results of shapeOf for a column.
type plainNumbers struct {
	shapes []shape
	digits []int64
}

func (p *plainNumbers) scan(data []byte, cells []csvscan.Field, point byte) {
	n := len(cells)
	p.shapes, p.digits = slices.Grow(p.shapes[:0], n)[:n], slices.Grow(p.digits[:0], n)[:n]
	for i := 0; i < n; i++ {
		if i += shapesSIMD(data, cells[i:], point, p.shapes[i:], p.digits[i:]); i < n {
			p.shapes[i], p.digits[i] = shapeOf(data[cells[i].Start:cells[i].End()], point)
		}
	}
}

// mayBeNull reports whether a word for NULL, such as -999, has this shape.
func (r *Rules) mayBeNull(s shape, point byte) bool {
	return slices.ContainsFunc(r.Null, func(word string) bool {
		other, _ := shapeOf([]byte(word), point)
		return other == s
	})
}

// accepts reports whether every number of a shape is a value of the column.
func (r *cellReader) accepts(s shape) bool {
	t := r.typ
	switch {
	case s == 0, s&shapeZero != 0 && s.whole() > 1, r.rules.mayBeNull(s, r.form.Point):
		return false
	case t.Kind == schema.Double:
		return true
	case t.Kind == schema.Decimal:
		return s.scale() <= int(t.Scale) && s.whole() <= int(t.Precision-t.Scale)
	case s.scale() > 0:
		return false
	case t.Kind == schema.Int64:
		return true
	case t.Kind == schema.Uint64:
		return s&shapeNegative == 0
	}
	lo, hi := intRange(t.Kind)
	return s.whole() < exactDigits && decimal.Pow10Int64[s.whole()] <= hi && (lo < 0 || s&shapeNegative == 0)
}

// numbers converts the plain numbers of a column to v and returns the rows of all other cells.
func (c *Converter) numbers(data []byte, cells []csvscan.Field, r *cellReader, v *batch.Vector) []int32 {
	c.plain.scan(data, cells, r.form.Point)
	shapes, digits := c.plain.shapes, c.plain.digits[:len(c.plain.shapes)]
	switch v.Type.Class() {
	case schema.ClassFloat64:
		for i, s := range shapes {
			sign := uint64(s&shapeNegative) / shapeNegative << 63
			magnitude := decimal.FromInt64(digits[i]).ScaledFloat64(s.scale())
			v.F[i] = math.Float64frombits(math.Float64bits(magnitude) | sign)
		}
	case schema.ClassInt128:
		for i, s := range shapes {
			signed := decimal.FromInt64(digits[i] * (1 - 2*int64(s&shapeNegative/shapeNegative)))
			v.W[i], _ = signed.Mul(decimal.Pow10(max(int(v.Type.Scale)-s.scale(), 0)))
		}
	default:
		var factors [64]int64 // by sign and scale
		for scale := range int(v.Type.Scale) + 1 {
			factor := decimal.Pow10Int64[int(v.Type.Scale)-scale]
			factors[scale], factors[32+scale] = factor, -factor
		}
		out := v.I[:len(shapes)]
		for i, s := range shapes {
			out[i] = digits[i] * factors[s>>shapeScaleShift%64]
		}
	}

	if r.summary != nil && !r.summary.coversFractions(&c.plain) {
		r.summary = nil
	}
	c.rest = selectOthers(c.rest, shapes, func(s shape) bool {
		return r.accepts(s) && (r.summary == nil || r.summary.point == r.form.Point && r.summary.coversShape(s) &&
			r.summary.plain == classNumber)
	})
	return c.rest
}

// selectOthers returns the rows whose shapes fail a test, in the memory of rows. It tests each shape once.
func selectOthers(rows []int32, shapes []shape, test func(shape) bool) []int32 {
	const passed, failed = 2, 3
	var results [shapeCount]uint8
	rows = slices.Grow(rows[:0], len(shapes))[:len(shapes)]
	n := 0
	for i := 0; i < len(shapes); {
		if results[shapes[i]] = failed; test(shapes[i]) {
			results[shapes[i]] = passed
		}
		for ; i < len(shapes); i++ { // free of calls, so that it stays in registers
			result := results[shapes[i]%shapeCount]
			if result == 0 {
				break
			}
			rows[n] = int32(i)
			n += int(result - passed)
		}
	}
	return rows[:n]
}
