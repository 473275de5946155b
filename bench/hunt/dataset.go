package hunt

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Size limits of a fact table: more than one batch, but small enough to generate in memory.
const MinRows, MaxRows = 10_000, 10_000_000

// dataset is a fact table t and a dimension table d. Both have a unique id; d.k1 and d.k2 hold values of the keys.
type dataset struct {
	fact, dimension relation
	keys            [2]*column // of the fact table
}

// relation generates a table.
type relation struct {
	name    string
	rows    int
	columns []*column
}

// factRows returns the size of a seed's fact table. It depends on the seed's last digits, so any 200 consecutive seeds
// have the same mix of sizes. Most tables are small, because they are cheap to query.
func factRows(r random, seed uint64) int {
	switch {
	case seed%200 == 0:
		return r.magnitude(1_000_000, 3_000_000)
	case seed%50 == 0:
		return r.magnitude(150_000, 600_000)
	case seed%10 == 0:
		return r.magnitude(35_000, 150_000)
	}
	return r.magnitude(MinRows, 20_000)
}

func newDataset(r random, rows int) *dataset {
	types := columnTypes()
	d := &dataset{fact: newRelation("t", rows)}
	hospital := oneOf(r, textType(phrases), textType(identifiers), integerType("SMALLINT", "", 4, 0, 9999))
	patient := oneOf(r, textType(identifiers), textType(identifiers), textType(uuids),
		integerType("BIGINT", "", 11, 0, 99_999_999_999), integerType("BIGINT", "", 11, -999, 9_999_999_999))
	d.fact.add(r, hospital, 1, 4)
	d.fact.add(r, patient, rows/4, 4*rows)
	for range r.between(5, 8) {
		d.fact.add(r, oneOf(r, types...), 1, oneOf(r, 12, 300, rows, 4*rows))
	}

	joinable := slices.DeleteFunc(slices.Clone(d.fact.columns), func(c *column) bool { return c.sql == "JSON" })
	d.keys = [2]*column{oneOf(r, oneOf(r, joinable...), oneOf(r, joinable[1:3]...)), oneOf(r, joinable...)}
	sampled := sampleRows(r, d.keys[0], rows)
	d.dimension = newRelation("d", len(sampled))
	for i, key := range d.keys {
		k := *key
		k.name, k.cell = fmt.Sprint("k", i+1), func(row int) (string, bool) { return key.cell(sampled[row]) }
		d.dimension.columns = append(d.dimension.columns, &k)
	}
	for range 3 {
		d.dimension.add(r, oneOf(r, types...), 1, oneOf(r, 5, 50, rows))
	}
	return d
}

// sampleRows picks rows so that no value of the key is frequent among them, which bounds the size of joins.
func sampleRows(r random, key *column, rows int) (sampled []int) {
	copies, seen := oneOf(r, 1, 1, 1, 2, 5), map[string]int{}
	for range r.magnitude(20, rows) {
		row := r.IntN(rows)
		value, _ := key.cell(row)
		if seen[value]++; seen[value] <= copies {
			sampled = append(sampled, row)
		}
	}
	return sampled
}

func newRelation(name string, rows int) relation {
	return relation{name: name, rows: rows, columns: []*column{{
		columnType: columnType{sql: "BIGINT", kind: integer, digits: 8}, name: "id", distinct: rows,
		cell: func(row int) (string, bool) { return strconv.Itoa(row + 1), true },
	}}}
}

func (t *relation) add(r random, typ columnType, fewest, most int) {
	t.columns = append(t.columns, newColumn(r, fmt.Sprint("c", len(t.columns)), typ, t.rows, fewest, most))
}

// table generates the rows and splits them into deliveries.
func (t *relation) table(r random) Table {
	out := Table{Name: t.name, Layout: t.layout(r)}
	for _, c := range t.columns {
		out.Columns = append(out.Columns, Column{Name: c.name, Type: c.sql})
		if !mentions(out.Layout.PartitionBy, c.name) && r.percent(50) {
			out.Columns[len(out.Columns)-1].Narrow = c.narrow
		}
	}

	lines := t.lines()
	for left := oneOf(r, 1, 2, 2, 3, 6); left > 1 && len(lines) > 1; left-- {
		n := r.between(1, max(1, 2*(len(lines)-1)/left))
		out.Deliveries, lines = append(out.Deliveries, lines[:n]), lines[n:]
	}
	out.Deliveries = append(out.Deliveries, lines)
	return out
}

// lines generates the rows as CSV.
func (t *relation) lines() []string {
	lines := make([]string, t.rows)
	var line []byte
	for row := range lines {
		line = line[:0]
		for _, c := range t.columns {
			value, valid := c.cell(row)
			if valid && c.kind == text {
				value = `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
			}
			line = append(append(line, value...), ',')
		}
		lines[row] = string(line[:len(line)-1])
	}
	return lines
}

func (t *relation) layout(r random) (l Layout) {
	if r.percent(20) {
		return Layout{Parquet: fmt.Sprintf("COMPRESSION %s, PARQUET_VERSION %s, ROW_GROUP_SIZE %d",
			oneOf(r, "snappy", "zstd", "uncompressed"), oneOf(r, "V1", "V2"), r.magnitude(4096, 1<<20))}
	}

	switch c := oneOf(r, t.columns[1], oneOf(r, t.columns...)); {
	case r.percent(60) || c.sql == "JSON" || c.kind == double || c.kind == fixed:
	case c.distinct <= 20 && (c.kind == date || c.kind == timestamp):
		l.PartitionBy = "month(" + c.name + ")"
	case c.distinct <= 20:
		l.PartitionBy = c.name
	case c.kind == integer || c.kind == text:
		l.PartitionBy = fmt.Sprintf("bucket(%d, %s)", r.between(2, 5), c.name)
	}

	var order []string
	for _, i := range r.Perm(len(t.columns))[:oneOf(r, 0, 0, 1, 2)] {
		if c := t.columns[i]; c.sql != "JSON" {
			order = append(order, c.name)
		}
	}
	l.OrderBy, l.Compact, l.Replace = strings.Join(order, ", "), r.percent(35), r.percent(30)
	return l
}
