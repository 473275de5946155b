package hunt

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// kind is a family of types whose values compare with each other.
type kind int

const (
	integer kind = iota
	fixed
	double
	text
	date
	timestamp
	boolean
)

// domain maps an ordinal to a value in its text form. Different ordinals mostly give different values.
type domain func(n uint64) string

// columnType is an SQL type with a source of domains whose values fit it.
type columnType struct {
	sql    string
	narrow string // a narrower type that also holds the values, to be widened between deliveries
	kind   kind
	digits int // before the point; unbounded keeps the column out of arithmetic
	scale  int
	domain func(random) domain
}

const unbounded = 99

func integerType(sql, narrow string, digits int, lo, hi int64) columnType {
	return columnType{sql: sql, narrow: narrow, kind: integer, digits: digits, domain: func(r random) domain {
		value := integers(r, lo, hi)
		return func(n uint64) string { return strconv.FormatInt(value(n), 10) }
	}}
}

// integers are arithmetic progressions that wrap around in [lo, hi] and often cross a power of two or an end.
func integers(r random, lo, hi int64) func(uint64) int64 {
	base := oneOf(r, 0, 0, 1, 1, 1000, -50, 1<<16-9, 1<<31-500, 1<<32-3000, 9_434_760_001, lo, hi-20)
	step := oneOf[uint64](r, 1, 1, 1, 1, 2, 7, 100, 65_537, 1<<32, r.Uint64()|1)
	span := uint64(hi) - uint64(lo) + 1 // 0 means the full 64-bit range
	return func(n uint64) int64 {
		offset := uint64(base) - uint64(lo) + n*step
		if span != 0 {
			offset %= span
		}
		return lo + int64(offset)
	}
}

func unsignedBigints(r random) domain {
	value := integers(r, math.MinInt64, math.MaxInt64)
	return func(n uint64) string { return strconv.FormatUint(uint64(value(n)), 10) }
}

func decimalType(precision, scale int, narrow string) columnType {
	t := columnType{
		sql: fmt.Sprintf("DECIMAL(%d,%d)", precision, scale), narrow: narrow, kind: fixed,
		digits: precision - scale, scale: scale,
	}
	if narrow != "" {
		precision, scale, t.digits = 6, 1, 5
	}

	t.domain = func(r random) domain {
		limit := int64(1)
		for range min(precision, 18) {
			limit *= 10
		}

		value := integers(r, 1-limit, limit-1)
		tail := strings.Repeat("7", oneOf(r, 0, max(precision-18, 0)))
		return func(n uint64) string {
			v, sign := value(n), ""
			if v < 0 {
				v, sign = -v, "-"
			}
			s := strings.TrimLeft(strconv.FormatInt(v, 10)+tail, "0")
			s = strings.Repeat("0", max(scale+1-len(s), 0)) + s
			return strings.TrimSuffix(sign+s[:len(s)-scale]+"."+s[len(s)-scale:], ".")
		}
	}
	return t
}

func measurements(r random) domain {
	value, unit := integers(r, -99_999, 999_999), oneOf(r, 1.0, 4, 10, 1000, 7, 3e5)
	sizes := oneOf[uint64](r, 1, 1, 1, 120) // powers of two, for values as different as p-values are
	return func(n uint64) string {
		return strconv.FormatFloat(math.Ldexp(float64(value(n))/unit, -int(mix(n)%sizes)), 'e', -1, 64)
	}
}

func extremeDoubles(r random) domain {
	edges := []float64{0, math.Copysign(0, -1), 1, -1, 1 << 53, 1<<53 + 2, -1 << 63, math.MaxFloat64, -1e300, 1e-300}
	spread := oneOf[uint64](r, 4, 60, 900)
	return func(n uint64) string {
		f := math.Ldexp(float64(int64(mix(n)))/(1<<63), int(n%spread)-int(spread/2))
		if n < uint64(len(edges)) {
			f = edges[n]
		}
		return strconv.FormatFloat(f, 'e', -1, 64)
	}
}

func dates(r random) domain {
	first := time.Date(oneOf(r, 1899, 1969, 1999, 2023, 2024), 12, r.between(1, 31), 0, 0, 0, 0, time.UTC)
	step := oneOf[uint64](r, 1, 1, 7, 30)
	return func(n uint64) string { return first.AddDate(0, 0, int(n*step%50_000)).Format(time.DateOnly) }
}

func timestamps(r random) domain {
	const century = 100 * 365 * 86_400e6
	first := time.Date(oneOf(r, 1950, 1969, 2023, 2024), 12, 31, 23, r.IntN(60), 0, 0, time.UTC).UnixMicro()
	step := oneOf[uint64](r, 1, 1e3, 1e6, 60e6, 3_600e6, 86_400e6, 977_123_457)
	return func(n uint64) string {
		return time.UnixMicro(first + int64(n*step%century)).UTC().Format("2006-01-02 15:04:05.999999")
	}
}

// identifiers are a prefix and digits, as hospitals write them.
func identifiers(r random) domain {
	prefix, width := oneOf(r, "", "", "P", "P", "MRN-", "2024/", "Ü"), oneOf(r, 0, 6, 8, 8, 9, 10, 12)
	base, step := oneOf[uint64](r, 0, 1, 1, 12_345_000, 1<<32-5000), oneOf[uint64](r, 1, 1, 1, 3, 1009)
	return func(n uint64) string { return fmt.Sprintf("%s%0*d", prefix, width, base+n*step) }
}

func uuids(r random) domain {
	layout := oneOf(r, "%08x-%04x-%04x-%04x-%012x", "%08x-%04x-%04x-%04x-%012x", "%08X-%04X-%04X-%04X-%012X")
	return func(n uint64) string {
		a, b := mix(n), mix(^n)
		return fmt.Sprintf(layout, a>>32, a>>16&0xffff, a&0xffff, b>>48, b&(1<<48-1))
	}
}

// phrases share prefixes, and their lengths straddle the thresholds at which the key encoding changes.
func phrases(r random) domain {
	words := []string{
		"GLU", "glu", "", "HbA1c", "Müller", "血糖", "o'clock", `5" nail`, "a, b", "50%", "x_y", "GLU ", "<10",
	}
	stem := strings.Repeat("serum level ", 8)[:oneOf(r, 0, 0, 0, 5, 11, 20, 33, 70)]
	return func(n uint64) string {
		s := stem + words[n%uint64(len(words))]
		if rest := n / uint64(len(words)); rest > 0 {
			s += "." + strconv.FormatUint(rest, 36)
		}
		return s
	}
}

// withTypos replaces one character in some values, so that they almost match the column's pattern.
func withTypos(r random, d domain) domain {
	mark, every, tail := oneOf(r, []rune(" -/.:+,OAfg_")...), uint64(r.magnitude(3, 20_000)), oneOf(r, 3, 6, 99)
	return func(n uint64) string {
		s, h := d(n), mix(n^every)
		if h%every != 0 || s == "" {
			return s
		}
		letters := []rune(s)
		letters[len(letters)-1-int(h>>40)%min(tail, len(letters))] = mark
		return string(letters)
	}
}

func textType(usual func(random) domain) columnType {
	return columnType{sql: "VARCHAR", kind: text, domain: func(r random) domain {
		d := oneOf(r, usual, usual, usual, usual, usual, usual, identifiers, uuids, phrases)(r)
		if r.percent(35) {
			return withTypos(r, d)
		}
		return d
	}}
}

func booleans(random) domain {
	return func(n uint64) string { return strconv.FormatBool(n%2 == 1) }
}

func documents(random) domain {
	return func(n uint64) string { return fmt.Sprintf(`{"n":%d,"v":"r%x"}`, n%7, n) }
}

// columnTypes lists every column type. Common ones appear twice.
func columnTypes() []columnType {
	return []columnType{
		integerType("TINYINT", "", 3, math.MinInt8, math.MaxInt8),
		integerType("SMALLINT", "", 5, math.MinInt16, math.MaxInt16),
		integerType("INT", "", 10, math.MinInt32, math.MaxInt32),
		integerType("BIGINT", "INT", 7, -999, 9_999_999),
		integerType("BIGINT", "", 11, 0, 99_999_999_999),
		integerType("BIGINT", "", 19, math.MinInt64, math.MaxInt64),
		integerType("TINYINT UNSIGNED", "", 3, 0, math.MaxUint8),
		integerType("SMALLINT UNSIGNED", "", 5, 0, math.MaxUint16),
		integerType("INT UNSIGNED", "", 10, 0, math.MaxUint32),
		{sql: "BIGINT UNSIGNED", kind: integer, digits: 20, domain: unsignedBigints},
		decimalType(5, 2, ""), decimalType(9, 3, ""), decimalType(18, 7, ""), decimalType(28, 4, ""),
		decimalType(20, 3, "DECIMAL(6,1)"),
		{sql: "DOUBLE", kind: double, digits: 6, domain: measurements},
		{sql: "DOUBLE", kind: double, digits: unbounded, domain: extremeDoubles},
		textType(identifiers), textType(identifiers), textType(uuids), textType(phrases), textType(phrases),
		{sql: "JSON", kind: text, domain: documents},
		{sql: "DATE", kind: date, domain: dates},
		{sql: "TIMESTAMP", kind: timestamp, domain: timestamps},
		{sql: "BOOLEAN", kind: boolean, domain: booleans},
	}
}
