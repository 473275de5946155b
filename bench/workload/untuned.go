package workload

import _ "embed"

// The tables of these suites have no sort key.

var (
	//go:embed groupby.sql
	groupBy string
	//go:embed groupby.clickhouse.sql
	groupByClickHouse string
	//go:embed join.sql
	join string
	//go:embed untuned.sql
	untuned string
	//go:embed untuned.clickhouse.sql
	untunedClickHouse string
)

func unsorted(name, columns string) Table { return Table{Name: name, Columns: parseColumns(columns)} }

// GroupBy is the ten group-by queries of db-benchmark.
func GroupBy() Suite {
	x := unsorted("x", `id1 few, id2 few, id3 VARCHAR, id4 INTEGER, id5 INTEGER, id6 INTEGER, v1 INTEGER, v2 INTEGER,
		v3 DOUBLE`)
	return Suite{Tables: []Table{x}, Queries: queries(groupBy, "", groupByClickHouse)}
}

// Joins is the five joins of db-benchmark.
func Joins() Suite {
	const keys = "id1 INTEGER, id2 INTEGER, id3 INTEGER, id4 few, id5 few, id6 VARCHAR"
	return Suite{Queries: queries(join, "", ""), Tables: []Table{
		unsorted("x", keys+", v1 DOUBLE"), unsorted("big", keys+", v2 DOUBLE"),
		unsorted("medium", "id1 INTEGER, id2 INTEGER, id4 few, id5 few, v2 DOUBLE"),
		unsorted("small", "id1 INTEGER, id4 few, v2 DOUBLE"),
	}}
}

// Untuned is 15 ordinary queries over hospital visits.
func Untuned() Suite {
	visits := unsorted("visits", `id BIGINT, patient VARCHAR, diagnosis few, clinic few, ward few, admitted TIMESTAMP,
		age SMALLINT, nights SMALLINT, cost DECIMAL(12;2), risk DOUBLE, insured BOOLEAN, note VARCHAR null`)
	return Suite{Tables: []Table{visits}, Queries: queries(untuned, "", untunedClickHouse)}
}

// Vitals is a table of long data. It is only loaded.
func Vitals() Suite {
	return Suite{Tables: []Table{unsorted("vitals", "stay INTEGER, minutes INTEGER, parameter few, value DOUBLE")}}
}
