package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// The bins of DATE_BIN begin at these days unless an origin is given: a Monday, and for months the first of January.
var (
	firstMonday = kernel.Days(2000, 1, 3)
	firstMonth  = kernel.Days(2000, 1, 1)
)

// bins divides time into intervals of equal length.
type bins struct {
	months, micros int64
}

func newBins(e Expr) (bins, error) {
	s, err := literalText(e)
	if err != nil {
		return bins{}, err
	}
	iv, ok := schema.ParseSpan(s)
	b := bins{iv.Months, iv.Days*timefmt.MicrosPerDay + iv.Micros}
	if !ok || b.months < 0 || b.micros < 0 || (b.months == 0) == (b.micros == 0) {
		err := errs.New(errs.Meaning, "bad-unit", "%q is not a valid bin length", abbreviate(s))
		err.MySQL = mysqlWrongArgument
		return b, err.WithHint("write a text such as '15 minutes', '1 week' or '3 months'")
	}
	return b, nil
}

// bindBin returns a DATE for DATE arguments and whole-day bins.
func bindBin(f *function, args []Expr) (Expr, error) {
	b, err := newBins(args[0])
	if err != nil {
		return nil, err
	}

	out := []Expr{args[0]}
	t := schema.TypeDate
	for _, a := range args[1:] {
		x, err := calendarOperand(a, unit{one: interval{days: 1}}.dateOnly())
		if err != nil {
			return nil, err
		}
		if out = append(out, x); x.Type().Kind != schema.Date {
			t = schema.TypeTimestamp
		}
	}

	if b.micros%timefmt.MicrosPerDay != 0 {
		t = schema.TypeTimestamp
	}
	return &Call{Name: f.Name, Operands: out, Typ: t}, nil
}

func binFunc(c *Call, env *Env) (rowFunc, error) {
	b, err := newBins(c.Operands[0])
	if err != nil {
		return nil, err
	}

	z := zoneOf(env)
	usual := firstMonday * timefmt.MicrosPerDay
	if b.months > 0 {
		usual = firstMonth * timefmt.MicrosPerDay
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

// begin returns the start of the bin that contains wall.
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

func bindTrunc(f *function, args []Expr) (Expr, error) {
	if e, err := truncateByWeeks(args[0], args[1]); e != nil || err != nil {
		return e, err
	}
	if isUnitText(args[1]) && !isUnitText(args[0]) {
		args = []Expr{args[1], args[0]}
	}

	u, err := unitOf(args[0])
	if err != nil {
		return nil, err
	}
	if u.fields != nil {
		return nil, errs.New(errs.Meaning, "bad-unit", "DATE_TRUNC takes a simple unit, not %s",
			strings.ToUpper(u.name))
	}

	x, err := toCalendar(args[1])
	if err != nil {
		return nil, err
	}
	return &Call{Name: f.Name, Operands: []Expr{&Literal{schema.TextValue(u.name)}, x}, Typ: x.Type()}, nil
}

func truncFunc(c *Call, env *Env) (rowFunc, error) {
	u, _ := parseUnit(c.Operands[0].(*Literal).Value.S)
	z := zoneOf(env)
	return func(r *row) error {
		wall := truncate(r.wall(1, z), u)
		switch {
		case c.Typ.Kind == schema.Date:
			r.setDay(schema.DayOf(wall))
		case u.one.micros != 0 && r.typ(1).Kind == schema.Timestamp && timefmt.WallInRange(wall):
			r.setInt(z.InstantBefore(wall, r.i64(1)))
		default:
			r.setWall(wall, z)
		}
		return nil
	}, nil
}

func truncate(wall int64, u unit) int64 {
	day := schema.DayOf(wall)
	switch {
	case u.one.months != 0:
		y, m, _ := kernel.Civil(day)
		step := int(u.one.months)
		return kernel.Days(y, (m-1)/step*step+1, 1) * timefmt.MicrosPerDay
	case u.name == "week":
		return (day - timefmt.Weekday(day, false)) * timefmt.MicrosPerDay
	case u.one.days != 0:
		return day * timefmt.MicrosPerDay
	}
	return floorDiv(wall, u.one.micros) * u.one.micros
}
