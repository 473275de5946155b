package hunt

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// The tables that are timed hold what hospitals send: one distribution per column, and no values at the ends of a type.

// newOrdinaryDataset returns a fact table of 11 to 31 columns and a dimension table with one row per key.
func newOrdinaryDataset(r random, rows int) *dataset {
	d := &dataset{fact: newRelation("t", rows)}
	add := func(t *relation, typ columnType, fewest, most int) {
		name := fmt.Sprint("c", len(t.columns))
		t.columns = append(t.columns, newOrdinaryColumn(r, name, typ, t.rows, r.magnitude(fewest, most)))
	}
	code, amount := plainText(codes), func() columnType { return amounts(oneOf(r, 9, 12, 18), r.between(1, 3)) }
	day := columnType{sql: "DATE", kind: date, domain: recentDates}
	moment := columnType{sql: "TIMESTAMP", kind: timestamp, domain: recentTimes}
	reading := columnType{sql: "DOUBLE", kind: double, digits: 6, domain: readings}
	patient := plainText(patientIDs)

	t := &d.fact
	add(t, code, 2, 400)
	add(t, oneOf(r, patient, patient, patient, counters("BIGINT", 10, 4_000_000_000)), rows/100, rows)
	kinds := []func(){
		func() { add(t, code, 2, 20_000) },
		func() { add(t, amount(), 100, 900_000) },
		func() { add(t, moment, rows/20, 4*rows) },
		func() { add(t, counters("INTEGER", 3, 0), 2, 120) },
		func() { add(t, reading, 100, 4*rows) },
		func() { add(t, plainText(freeTexts), 50, 4*rows) },
		func() { add(t, day, 30, 3000) },
		func() { add(t, columnType{sql: "BOOLEAN", kind: boolean, domain: booleans}, 2, 2) },
		func() { add(t, counters("BIGINT", 8, 1), 100, 4*rows) },
		func() { add(t, patient, 1000, 4*rows) },
	}
	for _, kind := range kinds[:6] {
		kind()
	}
	for range oneOf(r, 2, 2, 3, 3, 4, 6, 22) {
		oneOf(r, oneOf(r, kinds...), oneOf(r, kinds[6:]...))()
	}

	key := t.columns[oneOf(r, 0, 1, 2, 2, 3)]
	sampled := firstOccurrences(key, rows)
	k := *key
	k.name, k.cell = "k1", func(row int) (string, bool) { return key.cell(sampled[row]) }
	d.keys[0], d.dimension = key, newRelation("d", len(sampled))
	d.dimension.columns = append(d.dimension.columns, &k)
	add(&d.dimension, code, 2, 300)
	add(&d.dimension, amount(), 10, 10_000)
	add(&d.dimension, oneOf(r, day, code, counters("INTEGER", 4, 0)), 2, 3000)
	return d
}

// chooseSortKey sorts a fact table by its first code, its patient or its time. ClickHouse takes no key with NULLs.
func (t *relation) chooseSortKey(r random) {
	const code, patient, moment = 1, 2, 5
	for _, i := range oneOf(r, []int{code, moment}, []int{code, patient}, []int{patient, moment}, []int{moment}) {
		t.columns[i].sortKey = !t.columns[i].nullable
	}
}

// firstOccurrences returns one row for nine in ten of a column's values.
func firstOccurrences(c *column, rows int) (first []int) {
	seen := map[string]bool{}
	for row := range rows {
		if value, valid := c.cell(row); valid && !seen[value] {
			if seen[value] = true; len(seen)%10 != 0 {
				first = append(first, row)
			}
		}
	}
	return first
}

func newOrdinaryColumn(r random, name string, t columnType, rows, cardinality int) *column {
	values, ordinal, salt := t.domain(r), ordinals(r, uint64(cardinality), rows), r.Uint64()
	nullPercent := oneOf[uint64](r, 0, 0, 0, 0, 0, 2, 10, 60)
	return &column{
		columnType: t, name: name, distinct: cardinality, nullable: nullPercent > 0,
		cell: func(row int) (string, bool) {
			if row > 0 && mix(salt+uint64(row))%100 < nullPercent {
				return "", false
			}
			return values(ordinal(uint64(row))), true
		},
	}
}

func plainText(d func(random) domain) columnType {
	return columnType{sql: "VARCHAR", kind: text, domain: d}
}

func counters(sql string, digits int, first uint64) columnType {
	return columnType{sql: sql, kind: integer, digits: digits, domain: func(random) domain {
		return func(n uint64) string { return strconv.FormatUint(first+n, 10) }
	}}
}

func amounts(precision, scale int) columnType {
	return columnType{
		sql: fmt.Sprintf("DECIMAL(%d,%d)", precision, scale), kind: fixed, digits: 6 - scale, scale: scale,
		domain: func(random) domain {
			return func(n uint64) string {
				s := strconv.FormatUint(1000+n, 10)
				return s[:len(s)-scale] + "." + s[len(s)-scale:]
			}
		},
	}
}

func readings(r random) domain {
	unit := oneOf(r, 100.0, 1000, 977)
	return func(n uint64) string { return strconv.FormatFloat(float64(n)/unit, 'e', -1, 64) }
}

const (
	startOf2019   = 1_546_300_800
	secondsPerDay = 86_400
)

func recentDates(random) domain {
	return func(n uint64) string {
		return time.Unix(int64(startOf2019+n*secondsPerDay), 0).UTC().Format(time.DateOnly)
	}
}

func recentTimes(r random) domain {
	step := oneOf[uint64](r, 17, 60, 301)
	return func(n uint64) string {
		return time.Unix(int64(startOf2019+n*step%(2500*secondsPerDay)), 0).UTC().Format(time.DateTime)
	}
}

// patientIDs are in one hospital's format, or in those of several.
func patientIDs(r random) domain {
	names := strings.Fields("anna ben carla dmitri elif farid grace hiro ines jonas kwame lena")
	formats := []domain{
		func(n uint64) string { return fmt.Sprintf("%06d", n) },
		func(n uint64) string { return fmt.Sprintf("P%09d", 7*n) },
		func(n uint64) string { return fmt.Sprintf("MRN-%04d-%04d", n/10_000, n%10_000) },
		func(n uint64) string { return fmt.Sprintf("%s.%x@clinic%d.example", names[n%12], n/12, n%5) },
		uuids(r),
	}
	if r.percent(20) {
		return func(n uint64) string { return formats[mix(n)%uint64(len(formats))](n) }
	}
	return oneOf(r, formats...)
}

func vocabulary() []string {
	return strings.Fields(`sample serum plasma urine fasting repeat haemolysed clotted insufficient critical value
		called ward patient refused delayed transport result confirmed by dilution see previous report normal elevated
		low trace positive negative pending review`)
}

// codes look like LOINC or ICD codes, or like short names.
func codes(r random) domain {
	words := vocabulary()
	return oneOf(r,
		func(n uint64) string { return fmt.Sprintf("%d-%d", 700+3*n, n%10) },
		func(n uint64) string { return fmt.Sprintf("%c%02d.%d", rune('A'+n%26), n/26%100, n/2600) },
		func(n uint64) string { return words[n%uint64(len(words))] + " unit " + strconv.FormatUint(n, 10) })
}

func freeTexts(r random) domain {
	words, most := vocabulary(), oneOf[uint64](r, 2, 6, 6, 20)
	return func(n uint64) string {
		s := make([]byte, 0, 256)
		for i := range 1 + mix(n)%most {
			s = append(append(s, words[mix(n<<5+i)%uint64(len(words))]...), ' ')
		}
		return string(strconv.AppendUint(s, n%1000, 10))
	}
}
