package expr

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// The bins of DATE_BIN begin at these days unless an origin is given: a Monday, and for months the first of January.
var (
	firstMonday = kernel.Days(2000, 1, 3)
	firstMonth  = kernel.Days(2000, 1, 1)
)

// bins cuts time into stretches of one length.
type bins struct {
	months, micros int64
}

func newBins(e Expr) (bins, error) {
	s, err := literalText(e)
	if err != nil {
		return bins{}, err
	}
	iv, ok := schema.ParseSpan(s)
	b := bins{iv.Months, iv.Days*microsPerDay + iv.Micros}
	if !ok || b.months < 0 || b.micros < 0 || (b.months == 0) == (b.micros == 0) {
		err := errs.New(errs.Meaning, "bad-unit", "%q is no length that time can be cut into", shortened(s))
		err.MySQL = mysqlWrongArgument
		return b, err.WithHint("write a text such as '15 minutes', '1 week' or '3 months'")
	}
	return b, nil
}

// bindBin leaves a DATE one when the bins are of whole days.
func bindBin(f *function, args []Expr) (Expr, error) {
	b, err := newBins(args[0])
	if err != nil {
		return nil, err
	}
	out := []Expr{args[0]}
	t := schema.TypeDate
	for _, a := range args[1:] {
		x, err := calendarOperand(a, unit{one: interval{days: 1}})
		if err != nil {
			return nil, err
		}
		if out = append(out, x); x.Type().Kind != schema.Date {
			t = schema.TypeTimestamp
		}
	}
	if b.micros%microsPerDay != 0 {
		t = schema.TypeTimestamp
	}
	return &Call{Name: f.Name, Operands: out, Typ: t}, nil
}

func binFunc(c *Call, env *Env) (rowFunc, error) {
	b, err := newBins(c.Operands[0])
	if err != nil {
		return nil, err
	}
	z := newZone(env)
	usual := firstMonday * microsPerDay
	if b.months > 0 {
		usual = firstMonth * microsPerDay
	}
	return func(r *row) error {
		origin := usual
		if len(r.in) > 2 {
			origin = r.wall(2, z)
		}
		wall, ok := b.begin(r.wall(1, z), origin)
		switch {
		case !ok:
		case r.out.Type.Kind == schema.Date:
			r.setDay(schema.DayOf(wall))
		default:
			r.setWall(wall, z)
		}
		return nil
	}, nil
}

// begin is where the bin of a wall clock begins.
func (b bins) begin(wall, origin int64) (int64, bool) {
	if b.months == 0 {
		return origin + floorDiv(wall-origin, b.micros)*b.micros, true
	}
	n := monthsBetween(origin, wall)
	at, ok := addInterval(origin, interval{months: n}, 1)
	if ok && at > wall {
		n--
	}
	return addInterval(origin, interval{months: floorDiv(n, b.months) * b.months}, 1)
}
