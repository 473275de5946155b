package expr

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// castRow converts one row; ok is false when the value does not fit.
type castRow func(r *row) (ok bool)

func castFunc(from, to schema.Type, z *timefmt.Zone) castRow {
	switch {
	case to.Kind == schema.Varchar && from.IsInteger() && from.Kind != schema.Uint64:
		return func(r *row) bool {
			r.extend(func(dst []byte) []byte { return strconv.AppendInt(dst, r.i64(0), 10) })
			return true
		}
	case to.Kind == schema.Varchar && from.Kind == schema.Decimal && from.Class() == schema.ClassInt64:
		return func(r *row) bool {
			r.extend(func(dst []byte) []byte { return decimal.AppendInt64(dst, r.i64(0), int(from.Scale)) })
			return true
		}
	case to.Kind == schema.Varchar && from.Kind == schema.Timestamp:
		return func(r *row) bool {
			r.extend(func(dst []byte) []byte { return timefmt.AppendWall(dst, z.Wall(r.i64(0))) })
			return true
		}
	case to.Kind == schema.Varchar || to.Kind == schema.Binary:
		return func(r *row) bool {
			r.extend(func(dst []byte) []byte { return mysqlText(dst, r.value(0), z) })
			return true
		}
	case to.Kind == schema.JSON:
		return castJSON(from, z)
	case from.IsText() || from.Kind == schema.Binary:
		return castText(to, z)
	case from.IsTemporal():
		return castTemporal(from, to, z)
	case to.IsTemporal():
		return numberToTemporal(from, to, z)
	case from.Kind == schema.Double:
		return castDouble(to)
	}
	return castExact(from, to)
}

func castExact(from, to schema.Type) castRow {
	switch {
	case to.Kind == schema.Double:
		scale := int(from.Scale)
		return func(r *row) bool { r.setFloat(r.wide(0).ScaledFloat64(scale)); return true }
	case to.Kind == schema.Boolean:
		return func(r *row) bool { r.setBool(r.wide(0).Sign() != 0); return true }
	}
	return func(r *row) bool { return r.setRounded(r.wide(0), int(from.Scale), to) }
}

// setRounded rounds a scaled integer to an exact type and sets it, if it is in range.
func (r *row) setRounded(w decimal.Int128, scale int, to schema.Type) bool {
	x, ok := w.Rescale(scale, int(to.Scale))
	if !ok || !inRange(x, to) {
		return false
	}
	r.setWide(x)
	return true
}

func castDouble(to schema.Type) castRow {
	switch {
	case to.Kind == schema.Boolean:
		return func(r *row) bool { r.setBool(r.f64(0) != 0); return true }
	case to.IsInteger():
		return func(r *row) bool {
			i, ok := floatToInt(r.f64(0), to)
			if ok {
				r.setInt(i)
			}
			return ok
		}
	case to.Kind != schema.Decimal:
		return nil
	}
	return func(r *row) bool {
		f := r.f64(0)
		if math.Abs(f) >= 1e38 || f != f {
			return false
		}
		return r.setDecimalText(strconv.FormatFloat(f, 'f', -1, 64), to)
	}
}

// setDecimalText sets a DECIMAL from plain decimal text, rounding to the scale.
func (r *row) setDecimalText(s string, to schema.Type) bool {
	if point := strings.IndexByte(s, '.'); point >= 0 && len(s)-point-1 > int(to.Scale)+1 {
		// One digit more than the scale decides the rounding, half away from zero.
		s = s[:point+int(to.Scale)+2]
	}
	w, scale, ok := decimal.Parse(s)
	return ok && r.setRounded(w, scale, to)
}

func castText(to schema.Type, z *timefmt.Zone) castRow {
	trimmed := func(r *row) string { return strings.TrimSpace(string(r.text(0))) }
	switch {
	case to.Kind == schema.Boolean:
		return func(r *row) bool { return r.setTruth(trimmed(r)) }
	case to.IsInteger():
		return func(r *row) bool {
			w, scale, ok := decimal.Parse(trimmed(r))
			return ok && scale == 0 && r.setRounded(w, 0, to)
		}
	case to.Kind == schema.Decimal:
		return func(r *row) bool { return r.textToDecimal(trimmed(r), to) }
	case to.Kind == schema.Double:
		return func(r *row) bool {
			s := trimmed(r)
			f, rest := leadingDouble(s)
			if s == "" || rest != "" || math.IsInf(f, 0) {
				return false
			}
			r.setFloat(f)
			return true
		}
	}
	return textToTemporal(to, z, trimmed)
}

func (r *row) setTruth(s string) bool {
	switch strings.ToLower(s) {
	case "true", "1":
		r.setBool(true)
	case "false", "0":
		r.setBool(false)
	default:
		return false
	}
	return true
}

func (r *row) textToDecimal(s string, to schema.Type) bool {
	if w, scale, ok := decimal.Parse(s); ok {
		return r.setRounded(w, scale, to)
	}
	f, rest := leadingDouble(s)
	if s == "" || rest != "" || math.Abs(f) >= 1e38 {
		return false
	}
	return r.setDecimalText(strconv.FormatFloat(f, 'f', -1, 64), to)
}

func textToTemporal(to schema.Type, z *timefmt.Zone, trimmed func(*row) string) castRow {
	if to.Kind == schema.Time {
		return func(r *row) bool {
			us, ok := timefmt.ParseTime(trimmed(r))
			if ok {
				r.setInt(us)
			}
			return ok
		}
	}
	return func(r *row) bool {
		c, ok := timefmt.ParseDateTime(trimmed(r))
		if ok {
			r.setClock(&c, to, z)
		}
		return ok
	}
}

// setClock sets a DATE or TIMESTAMP from a wall clock reading.
func (r *row) setClock(c *timefmt.Clock, to schema.Type, z *timefmt.Zone) {
	switch {
	case to.Kind == schema.Date:
		r.setInt(c.Days())
	case to.Kind == schema.Time:
		r.setInt(c.Wall() - c.Days()*timefmt.MicrosPerDay)
	case c.HasOffset:
		r.setInt(c.Wall() - c.Offset)
	default:
		r.setInt(z.Instant(c.Wall()))
	}
}

func castTemporal(from, to schema.Type, z *timefmt.Zone) castRow {
	wall := func(r *row) int64 {
		if from.Kind == schema.Date {
			return r.i64(0) * timefmt.MicrosPerDay
		}
		return z.Wall(r.i64(0))
	}
	switch {
	case from.Kind == schema.Time:
		return castTime(to)
	case to.Kind == schema.Timestamp:
		return func(r *row) bool { r.setInt(z.Instant(wall(r))); return true }
	case to.Kind == schema.Date:
		return func(r *row) bool { r.setInt(schema.DayOf(wall(r))); return true }
	case to.Kind == schema.Time:
		return func(r *row) bool { w := wall(r); r.setInt(w - schema.DayOf(w)*timefmt.MicrosPerDay); return true }
	case to.Kind == schema.Double:
		return func(r *row) bool { r.setFloat(clockNumber(wall(r), from).ScaledFloat64(6)); return true }
	}
	return func(r *row) bool { return r.setRounded(clockNumber(wall(r), from), 6, to) }
}

// clockNumber is YYYYMMDD or YYYYMMDDhhmmss as a number with six digits after the point.
func clockNumber(wall int64, from schema.Type) decimal.Int128 {
	c := timefmt.ClockOf(wall)
	n := int64(c.Year*10_000 + c.Month*100 + c.Day)
	if from.Kind == schema.Timestamp {
		n = n*1_000_000 + int64(c.Hour*10_000+c.Minute*100+c.Second)
	}
	w := decimal.MulInt64(n, 1_000_000)
	w, _ = w.AddInt64(int64(c.Micros))
	return w
}

func castTime(to schema.Type) castRow {
	number := func(us int64) decimal.Int128 {
		sign := int64(1)
		if us < 0 {
			us, sign = -us, -1
		}
		s := us / timefmt.MicrosPerSecond
		n := s/3600*10_000 + s/60%60*100 + s%60
		return decimal.FromInt64(sign * (n*timefmt.MicrosPerSecond + us%timefmt.MicrosPerSecond))
	}
	switch {
	case to.Kind == schema.Double:
		return func(r *row) bool { r.setFloat(number(r.i64(0)).ScaledFloat64(6)); return true }
	case to.IsExact():
		return func(r *row) bool { return r.setRounded(number(r.i64(0)), 6, to) }
	}
	return nil
}

// numberToTemporal reads numbers such as 20250301.
func numberToTemporal(from, to schema.Type, z *timefmt.Zone) castRow {
	if from.Kind == schema.Double {
		return nil
	}
	return func(r *row) bool {
		w, ok := r.wide(0).Rescale(int(from.Scale), 6)
		whole, fraction, _ := w.QuoRem(decimal.FromInt64(timefmt.MicrosPerSecond))
		v, fits := whole.Int64()
		micros, _ := fraction.Int64()
		if !ok || !fits {
			return false
		}
		if to.Kind == schema.Time {
			us, ok := timefmt.ParseTime(strconv.FormatInt(v, 10))
			if ok {
				r.setInt(us + micros)
			}
			return ok
		}

		c, ok := timefmt.DateFromNumber(v)
		if !c.DateOnly {
			c.Micros = int(micros)
		}
		if ok {
			r.setClock(&c, to, z)
		}
		return ok
	}
}

func castJSON(from schema.Type, z *timefmt.Zone) castRow {
	if from.IsText() {
		return func(r *row) bool {
			if !json.Valid(r.text(0)) {
				return false
			}
			r.setBytes(r.text(0))
			return true
		}
	}
	return func(r *row) bool { r.addJSON(0, z); return true }
}

// mysqlText appends a value as MySQL prints it: like the canonical text, but BOOLEAN as 1 or 0 and TIMESTAMP as
// YYYY-MM-DD hh:mm:ss in the zone.
func mysqlText(dst []byte, v schema.Value, z *timefmt.Zone) []byte {
	switch v.Type.Kind {
	case schema.Boolean:
		return strconv.AppendInt(dst, v.I, 10)
	case schema.Timestamp:
		return timefmt.AppendWall(dst, z.Wall(v.I))
	case schema.Date:
		return timefmt.AppendDate(dst, v.I)
	}
	return v.AppendText(dst)
}
