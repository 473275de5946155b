package expr

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// interval keeps months, days and microseconds apart because calendar arithmetic adds them separately.
type interval struct{ months, days, micros int64 }

// unit is a unit of INTERVAL: a simple one has months, days or micros; a composite one names its fields.
type unit struct {
	name   string
	one    interval
	fields []string // composite: the simple units from left to right
}

var simpleUnits = map[string]interval{
	"microsecond": {micros: 1},
	"millisecond": {micros: 1000},
	"second":      {micros: timefmt.MicrosPerSecond},
	"minute":      {micros: timefmt.MicrosPerMinute},
	"hour":        {micros: timefmt.MicrosPerHour},
	"day":         {days: 1},
	"week":        {days: 7},
	"month":       {months: 1},
	"quarter":     {months: 3},
	"year":        {months: 12},
}

var compositeOrder = []string{"day", "hour", "minute", "second", "microsecond"}

// IsUnit reports whether a word, in any case, is a unit of time such as MONTH.
func IsUnit(word string) bool {
	_, ok := parseUnit(word)
	return ok
}

// parseUnit parses a unit name: any case, singular or plural, with or without MySQL's SQL_TSI_ prefix.
func parseUnit(name string) (unit, bool) {
	name = strings.TrimPrefix(strings.ToLower(name), "sql_tsi_")
	if _, ok := simpleUnits[name]; !ok {
		name = strings.TrimSuffix(name, "s")
	}
	if one, ok := simpleUnits[name]; ok {
		return unit{name: name, one: one}, true
	}
	if name == "year_month" {
		return unit{name: name, fields: []string{"year", "month"}}, true
	}

	from, to, ok := strings.Cut(name, "_")
	i, j := slices.Index(compositeOrder, from), slices.Index(compositeOrder, to)
	if !ok || i < 0 || j <= i {
		return unit{}, false
	}
	return unit{name: name, fields: compositeOrder[i : j+1]}, true
}

// unitOf returns the unit of a constant argument.
func unitOf(e Expr) (unit, error) {
	s, err := literalText(e)
	if err != nil {
		return unit{}, err
	}
	u, ok := parseUnit(s)
	if !ok {
		return u, badUnit(s)
	}
	return u, nil
}

// DateOnly reports whether the unit moves whole days only.
func (u unit) dateOnly() bool {
	return u.fields == nil && u.one.micros == 0 || u.name == "year_month"
}

// bindAdd binds x + INTERVAL n unit. A DATE stays a DATE for units of a day or more.
func bindAdd(f *function, args []Expr) (Expr, error) {
	u, err := unitOf(args[2])
	if err != nil {
		return nil, err
	}
	if args[0].Type().Kind == schema.Null {
		return args[0], nil // untyped, so that IF(c, date, NULL + INTERVAL 1 DAY) is a date
	}
	if args[0].Type().Kind == schema.Time && !u.dateOnly() {
		return addToTime(f, args)
	}

	x, err := calendarOperand(args[0], true)
	if err != nil {
		return nil, err
	}

	n := args[1]
	switch {
	case u.fields != nil:
		n, err = toText(n)
	case u.name == "second" && !(n.Type().IsInteger() || n.Type().Kind == schema.Boolean):
		if n, err = toNumber(n); err == nil {
			n = cast(n, schema.DecimalType(18, 6))
		}
	case n.Type().IsText(): // MySQL rounds a number but truncates text
		if n, err = NewCall("truncate", n); err == nil {
			n, err = toInteger(n)
		}
	default:
		n, err = toInteger(n)
	}

	if err != nil {
		return nil, err
	}

	t := schema.TypeTimestamp
	if x.Type().Kind == schema.Date && u.dateOnly() {
		t = schema.TypeDate
	}
	return &Call{Name: f.Name, Operands: []Expr{x, n, &Literal{schema.TextValue(u.name)}}, Typ: t}, nil
}

// addToTime binds a TIME plus or minus an interval, which is a TIME.
func addToTime(f *function, args []Expr) (Expr, error) {
	var b builder
	sum := b.call(f.Name, b.check(toInterval(args[0])), args[1], args[2])
	return b.result(b.call("sec_to_time", b.part("epoch", sum)))
}

// calendarOperand types a date-only text constant as DATE if keepDate is set.
func calendarOperand(e Expr, keepDate bool) (Expr, error) {
	if l, ok := e.(*Literal); ok && l.Value.Type.IsText() && !l.Value.Null && keepDate {
		if c, ok := timefmt.ParseDateTime(strings.TrimSpace(l.Value.S)); ok && c.DateOnly {
			return &Literal{schema.IntValue(schema.TypeDate, c.Days())}, nil
		}
	}
	return toCalendar(e)
}

func addFunc(c *Call, env *Env) (rowFunc, error) {
	u, _ := parseUnit(c.Operands[2].(*Literal).Value.S)
	z := zoneOf(env)
	sign := int64(1)
	if c.Name == "date_sub" {
		sign = -1
	}

	// Hours and less are elapsed time, since a minute on the clock can lead back into the hour that comes twice. But a
	// DATE plus 8 hours is 08:00 on every day.
	date, fromInstant := c.Typ.Kind == schema.Date, c.Operands[0].Type().Kind == schema.Timestamp
	return func(r *row) error {
		iv, ok := u.interval(r)
		if !ok {
			return nil
		}

		wall, ok := addInterval(r.wall(0, z), iv, sign)
		switch {
		case !ok:
		case date:
			r.setDay(schema.DayOf(wall))
		case fromInstant && iv.months == 0 && iv.days == 0:
			r.setInt(r.i64(0) + sign*iv.micros)
		default:
			r.setInt(z.InstantAfterAdd(wall, sign*iv.micros < 0))
		}
		return nil
	}, nil
}

// maxInterval bounds counts so that nothing overflows; beyond it every result is out of range anyway.
const maxInterval = 1 << 40

// interval reads the count argument of the current row.
func (u unit) interval(r *row) (interval, bool) {
	if u.fields != nil {
		return u.parse(string(r.text(1)))
	}
	if r.typ(1).Kind == schema.Decimal {
		return interval{micros: r.i64(1)}, true
	}

	n := r.i64(1)
	limit := int64(maxInterval)
	if u.one.micros != 0 {
		limit = (1 << 62) / u.one.micros
	}
	if n > limit || n < -limit {
		return interval{}, false
	}
	return interval{u.one.months * n, u.one.days * n, u.one.micros * n}, true
}

// parse reads a composite count such as '1 2:30'. Numbers are separated by any other characters and right-aligned to
// the fields. A final MICROSECOND field is a fraction.
func (u unit) parse(s string) (interval, bool) {
	s = strings.TrimSpace(s)
	sign := int64(1)
	if strings.HasPrefix(s, "-") {
		sign = -1
	}

	var values []int64
	for i := 0; i < len(s) && len(values) < len(u.fields); {
		j := digitsFrom(s, i)
		if i == j {
			i++
			continue
		}

		v, ok := boundedNumber(s[i:j])
		if !ok {
			return interval{}, false
		}
		if len(values) == len(u.fields)-1 && u.fields[len(values)] == "microsecond" && j-i < 6 {
			v *= decimal.Pow10Int64[6-(j-i)]
		}
		values = append(values, v)
		i = j
	}

	out := interval{}
	fields := u.fields[len(u.fields)-len(values):]
	for k, v := range values {
		one := simpleUnits[fields[k]]
		out.months += sign * v * one.months
		out.days += sign * v * one.days
		out.micros += sign * v * one.micros
	}
	return out, true
}

func boundedNumber(s string) (int64, bool) {
	var n int64
	for _, c := range s {
		if n = n*10 + int64(c-'0'); n > 1e9 {
			return 0, false
		}
	}
	return n, true
}

// addInterval adds months first, clamping to the end of the month, and then days and time.
func addInterval(wall int64, iv interval, sign int64) (int64, bool) {
	day := schema.DayOf(wall)
	rest := wall - day*timefmt.MicrosPerDay
	if iv.months != 0 {
		y, m, d := kernel.Civil(day)
		months := int64(y)*12 + int64(m) - 1 + sign*iv.months
		if months < 12 || months >= 10_000*12 {
			return 0, false
		}
		y, m = int(months/12), int(months%12)+1
		day = kernel.Days(y, m, min(d, timefmt.DaysIn(y, m)))
	}

	day += sign * iv.days
	if !timefmt.DayInRange(day) {
		return 0, false
	}
	us, ok := addChecked(day*timefmt.MicrosPerDay+rest, sign*iv.micros)
	return us, ok && timefmt.WallInRange(us)
}

func addChecked(a, b int64) (int64, bool) {
	r := a + b
	return r, (a^r)&(b^r) >= 0
}

func bindDiff(f *function, args []Expr) (Expr, error) {
	u, err := unitOf(args[0])
	if err != nil {
		return nil, err
	}
	if u.fields != nil {
		return nil, errs.New(errs.Meaning, "bad-unit", "TIMESTAMPDIFF takes a simple unit, not %s",
			strings.ToUpper(u.name))
	}

	a, err := toCalendar(args[1])
	if err != nil {
		return nil, err
	}

	b, err := toCalendar(args[2])
	if err != nil {
		return nil, err
	}
	return &Call{Name: f.Name, Operands: []Expr{&Literal{schema.TextValue(u.name)}, a, b}, Typ: schema.TypeInt64}, nil
}

// CountsElapsed reports whether a call of TIMESTAMPDIFF counts elapsed time rather than the clock. It does where
// DATE_ADD adds that, so that one undoes the other.
func CountsElapsed(diff *Call) bool {
	u, _ := parseUnit(diff.Operands[0].(*Literal).Value.S)
	return u.one.micros != 0 && diff.Operands[1].Type() == schema.TypeTimestamp &&
		diff.Operands[2].Type() == schema.TypeTimestamp
}

func zoneOfDiff(c *Call, env *Env) *timefmt.Zone {
	if CountsElapsed(c) {
		return timefmt.NewZone(nil)
	}
	return zoneOf(env)
}

func diffFunc(c *Call, env *Env) (rowFunc, error) {
	u, _ := parseUnit(c.Operands[0].(*Literal).Value.S)
	z := zoneOfDiff(c, env)
	return func(r *row) error {
		a, b := r.wall(1, z), r.wall(2, z)
		switch one := u.one; {
		case one.months != 0:
			r.setInt(monthsBetween(a, b) / one.months)
		case one.days != 0:
			r.setInt((b - a) / (one.days * timefmt.MicrosPerDay))
		default:
			r.setInt((b - a) / one.micros)
		}
		return nil
	}, nil
}

// monthsBetween counts whole months from a to b, negative when b is earlier.
func monthsBetween(a, b int64) int64 {
	if a > b {
		return -monthsBetween(b, a)
	}
	monthA, inA := splitAtMonth(a)
	monthB, inB := splitAtMonth(b)
	return monthB - monthA - int64(boolInt(inB < inA))
}

// splitAtMonth returns the number of a wall clock's month, and the microseconds since that month began.
func splitAtMonth(wall int64) (month, since int64) {
	day := schema.DayOf(wall)
	y, m, d := kernel.Civil(day)
	return int64(y)*12 + int64(m), wall - (day-int64(d)+1)*timefmt.MicrosPerDay
}
