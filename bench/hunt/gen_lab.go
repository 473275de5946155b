package hunt

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// The table lab has what DuckDB lacks: limits, and text for MySQL's collations. Its times lie around the repeated hour
// of autumn. In DuckDB's place, its queries have a last column with a law that must hold in every row.
const labTable, lawColumn = "lab", "law"

// labQueries is the number of them for each dataset.
const labQueries = 6

func newLab(r random) Table {
	t := Table{Name: labTable, Deliveries: make([][]string, 2), Columns: []Column{
		{Name: "id", Type: "INT"},
		{Name: "patient", Type: "INT"},
		{Name: "v", Type: "DECIMAL(6,1)"},
		{Name: "name", Type: "VARCHAR"},
		{Name: "taken", Type: "DATETIME"},
	}}
	for id := range r.between(20, 400) {
		change := oneOf(r, time.Date(2024, 11, 3, 6, 0, 0, 0, time.UTC), time.Date(2024, 10, 27, 1, 0, 0, 0, time.UTC))
		t.Deliveries[id%2] = append(t.Deliveries[id%2], fmt.Sprintf("%d,%d,%s%d,%s,%s", id, r.IntN(12),
			oneOf(r, "", "", "", "<", ">", "<=", ">="), 10*r.between(1, 9),
			oneOf(r, "Glu", "GLU", "glu", "Tromsø", "tromso", "Ärzte", "arzte", "K", ""),
			change.Add(time.Duration(r.between(-90, 90))*time.Minute).Format(time.RFC3339)))
	}
	return t
}

func labQuery(r random) query {
	const window = " OVER (PARTITION BY patient ORDER BY id)"
	name := "name COLLATE " + oneOf(r, "utf8mb4_0900_ai_ci", "utf8mb4_general_ci", "utf8mb4_bin")
	minutes := r.magnitude(1, 3000)
	later := fmt.Sprintf("taken + INTERVAL %d MINUTE", minutes)
	pick, neighbour := oneOf(r, "ARG_MAX", "ARG_MIN"), oneOf(r, "LAG", "LEAD", "FIRST_VALUE")
	other := neighbour + "(v)" + window

	key, rest := "id", ""
	columns := []string{
		oneOf(r, "v", other) + " AS result", "id / 700000 AS rate", name + " AS label", later + " AS due",
		"TIMEDIFF(taken + INTERVAL id HOUR, taken) AS waited",
	}
	law := oneOf(r,
		fmt.Sprintf("%s > taken AND TIMESTAMPDIFF(MINUTE, taken, %[1]s) = %d", later, minutes),
		"taken - INTERVAL 1 HOUR < DATE_TRUNC('hour', taken) AND DATE_TRUNC('hour', taken) <= taken",
		"CERTAINLY_ABOVE(v, "+other+") <=> CERTAINLY_BELOW("+other+", v)",
		"AS_REPORTED("+other+") <=> "+neighbour+"(AS_REPORTED(v))"+window)
	if r.percent(40) {
		key, rest = "patient", " GROUP BY patient"
		columns = []string{
			pick + "(v, id) AS result", "COUNT(*) / 100000 AS rate", pick + "(" + name + ", id) AS label",
			"MAX(" + later + ") AS due", "TIMEDIFF(MAX(taken), MIN(taken)) AS waited",
		}
		law = oneOf(r, "AS_REPORTED("+pick+"(v, id)) = "+pick+"(AS_REPORTED(v), id)", "MIN("+later+") > MIN(taken)")
	}

	for i := range columns {
		columns[i] = optional(", " + columns[i])
	}
	filter := oneOf(r, "id > 3", name+" <> 'glu'", "NOT CERTAINLY_BELOW(v, 30)", "HOUR(taken) IN (1, 2, 6)")
	return inZone(oneOf(r, "UTC", "America/New_York", "Europe/Vienna"), "SELECT "+key+strings.Join(columns, "")+
		", "+law+" AS "+lawColumn+" FROM "+labTable+optional(" WHERE "+filter)+rest)
}

// checkLab is check for a query of the table lab.
func (c *checker) checkLab(ctx context.Context, q query) verdict {
	got, err := c.assay.execute(ctx, q, defaultVariant())
	if err != nil {
		return verdict{fault: refused, detail: err.Error()}
	}
	for _, row := range got.rows {
		if !strings.HasSuffix(row, "\t1") {
			return verdict{fault: lawBroken, detail: row}
		}
	}
	return c.assay.checkStored(ctx, q, got)
}
