package expr

import (
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// timeKernel returns the columnFunc of a function of dates and times, or nil.
func timeKernel(c *Call, env *Env) columnFunc {
	switch utc := env.Zone == nil || env.Zone == time.UTC; {
	case c.Name == "date_trunc":
		return truncKernel(c, env)
	case c.Name == "date_bin":
		b, _ := newBins(c.Operands[0]) // the row function has checked it
		return binKernel(c, b, firstMonday*timefmt.MicrosPerDay, env)
	case c.Name == "date_add" || c.Name == "date_sub":
		return shiftKernel(c, env)
	case c.Name == "timestampdiff":
		return timestampDiffKernel(c, env)
	case c.Name == "datediff" && len(c.Operands) == 2:
		return dayDiffs
	case c.Name == "timediff" && c.Operands[0].Type() == c.Operands[1].Type() && utc:
		return timeDiffs
	case c.Name == "unix_timestamp" && len(c.Operands) == 1 && c.Typ.Class() == schema.ClassInt64:
		return unixTimes
	}
	return nil
}

// truncKernel computes DATE_TRUNC to a day or more once per day.
func truncKernel(c *Call, env *Env) columnFunc {
	u, _ := parseUnit(c.Operands[0].(*Literal).Value.S)
	if u.one.months == 0 && u.one.days == 0 {
		return binKernel(c, bins{micros: u.one.micros}, 0, env)
	}

	zone, outOfRange := zoneOf(env), false // some result was NULL, which only the row function can return
	byDay := newDatePartNode(c.Name, c.Typ, func(day int64) int64 {
		wall := truncate(day*timefmt.MicrosPerDay, u)
		switch {
		case !timefmt.DayInRange(day) || !timefmt.WallInRange(wall):
			outOfRange = true
			return 0
		case c.Typ.Kind == schema.Date:
			return schema.DayOf(wall)
		}
		return zone.Instant(wall)
	}, nil, nil, env)

	return func(in *kernelNode) *batch.Vector {
		if !outOfRange {
			if out := byDay.apply(in.args[1], in.rows); !outOfRange {
				return out
			}
		}
		return nil
	}
}

// binKernel rounds a TIMESTAMP down to a constant length of wall-clock time. It is nil for bins of months, for dates,
// and if the call has an origin of its own.
func binKernel(c *Call, b bins, origin int64, env *Env) columnFunc {
	if b.months != 0 || len(c.Operands) != 2 || c.Operands[1].Type().Kind != schema.Timestamp {
		return nil
	}

	var scratch []int64
	zone := zoneOf(env)
	return func(in *kernelNode) *batch.Vector {
		instants := in.ints(1)
		wall := zone.Walls(&scratch, instants)
		lo, hi := kernel.Bounds(wall)
		if !timefmt.WallInRange(lo) || !timefmt.WallInRange(lo-b.micros) || !timefmt.WallInRange(hi) {
			return nil
		}

		out := in.result()
		kernel.AddConst(out.I, wall, -origin)
		kernel.DivConst(out.I, out.I, b.micros, kernel.Floor)
		for i, bin := range out.I {
			out.I[i] = origin + bin*b.micros
		}
		for i := 0; !zone.IsUTC() && i < out.Len; i++ {
			if c.Name == "date_trunc" {
				out.I[i] = zone.InstantBefore(out.I[i], instants[i])
			} else {
				out.I[i] = zone.Instant(out.I[i])
			}
		}
		return out
	}
}

// timestampDiffKernel is nil unless both arguments are timestamps and the unit has a constant length.
func timestampDiffKernel(c *Call, env *Env) columnFunc {
	if len(c.Operands) != 3 || c.Operands[1].Type().Kind != schema.Timestamp ||
		c.Operands[2].Type().Kind != schema.Timestamp {
		return nil
	}
	u, _ := parseUnit(c.Operands[0].(*Literal).Value.S)
	micros, zone := u.one.micros+u.one.days*timefmt.MicrosPerDay, zoneOfDiff(c, env)
	if u.one.months != 0 || micros == 0 {
		return nil
	}

	var from, to []int64
	return func(in *kernelNode) *batch.Vector {
		out := in.result()
		kernel.Between(out.I, zone.Walls(&from, in.ints(1)), zone.Walls(&to, in.ints(2)), micros)
		return out
	}
}

func dayDiffs(in *kernelNode) *batch.Vector {
	out := in.result()
	kernel.Between(out.I, in.ints(1), in.ints(0), 1)
	return out
}

func timeDiffs(in *kernelNode) *batch.Vector {
	out := in.result()
	kernel.Sub(out.I, in.ints(0), in.ints(1))
	for i, valid := range out.Valid {
		out.I[i] *= int64(valid)
	}
	if lo, hi := kernel.Bounds(out.I); lo <= -timefmt.MaxTime || hi >= timefmt.MaxTime {
		return nil
	}
	return out
}

// unixTimes returns whole seconds, or a DECIMAL of microseconds.
func unixTimes(in *kernelNode) *batch.Vector {
	out := in.result()
	if out.Type.Kind == schema.Int64 {
		kernel.DivConst(out.I, in.ints(0), timefmt.MicrosPerSecond, kernel.Floor)
	} else {
		copy(out.I, in.ints(0))
	}
	return out
}

// newSecondsNode computes FROM_UNIXTIME, or SEC_TO_TIME of integers: seconds as microseconds.
func newSecondsNode(c *Call, slow *rowNode) node {
	n := &exactNode{slow: slow, in: newNarrower(c.Operands[0].Type(), 6)}
	n.lo, n.hi = 1-timefmt.MaxTime, timefmt.MaxTime-1
	if c.Typ.Kind == schema.Timestamp {
		n.lo, n.hi = 0, kernel.Days(9999, 12, 31)*timefmt.MicrosPerDay
	}
	if n.in == nil {
		return slow
	}
	return n
}
