package expr

import (
	"time"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// RangeConjuncts is Conjuncts, but states a test of the date, the year or the DATE_TRUNC of a TIMESTAMP column as
// bounds of that column. In UTC, DATE(t) = '2025-03-01' becomes t >= '2025-03-01' and t < '2025-03-02'. The result
// selects the same rows, but may be FALSE where cond is NULL.
func RangeConjuncts(cond Expr, zone *time.Location) (out []Expr) {
	for _, e := range Conjuncts(cond) {
		if bounds := timeBounds(e, timefmt.NewZone(zone)); bounds != nil {
			out = append(out, bounds...)
		} else {
			out = append(out, e)
		}
	}
	return out
}

// period is the days in which a function of a TIMESTAMP column has one value.
type period struct {
	column      *Column
	first, next int64
	truncated   bool // the function is NULL outside the calendar
}

func timeBounds(e Expr, z *timefmt.Zone) (bounds []Expr) {
	op, operand, v, ok := comparedWithConstant(e)
	if !ok || op == kernel.NE {
		return nil
	}
	p, ok := daysWith(operand, v.I, z)
	if !ok || !timefmt.DayInRange(p.first) {
		return nil
	}

	bound := func(name string, day int64) {
		at := z.Instant(day * timefmt.MicrosPerDay)
		// Near a change of clocks, a date can end and come back.
		const near = 2 * timefmt.MicrosPerDay
		ok = ok && z.Wall(at+near)-z.Wall(at-near) == 2*near
		literal := &Literal{schema.IntValue(schema.TypeTimestamp, at)}
		bounds = append(bounds, &Call{Name: name, Operands: []Expr{p.column, literal}, Typ: schema.TypeBoolean})
	}
	switch {
	case op == kernel.EQ || op == kernel.GE:
		bound(">=", p.first)
	case op == kernel.GT:
		bound(">=", p.next)
	case p.truncated:
		bound(">=", kernel.Days(1, 1, 1))
	}
	switch {
	case op == kernel.EQ || op == kernel.LE:
		bound("<", p.next)
	case op == kernel.LT:
		bound("<", p.first)
	case p.truncated:
		bound("<", kernel.Days(10_000, 1, 1))
	}
	if !ok {
		return nil
	}
	return bounds
}

// daysWith returns the period in which e has the given value.
func daysWith(e Expr, value int64, z *timefmt.Zone) (p period, ok bool) {
	if len(e.Args()) == 0 {
		return p, false
	}
	if p.column, ok = e.Args()[len(e.Args())-1].(*Column); !ok || p.column.Typ != schema.TypeTimestamp {
		return p, false
	}

	switch x := e.(type) {
	case *Cast:
		p.first, p.next = value, value+1
		return p, x.To == schema.TypeDate
	case *Call:
		if x.Name == "year" && value >= 1 && value <= 9999 {
			p.first, p.next = kernel.Days(int(value), 1, 1), kernel.Days(int(value)+1, 1, 1)
			return p, true
		}
		if x.Name == "date_trunc" && x.Typ == schema.TypeTimestamp {
			u, _ := parseUnit(x.Operands[0].(*Literal).Value.S)
			wall := z.Wall(value)
			next, ok := addInterval(wall, u.one, 1)
			p.first, p.next, p.truncated = schema.DayOf(wall), schema.DayOf(next), true
			return p, ok && u.one.micros == 0 && truncate(wall, u) == wall && z.Instant(wall) == value
		}
	}
	return p, false
}
