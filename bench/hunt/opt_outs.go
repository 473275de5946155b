package hunt

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
)

// The table visits is protected. A reader asks about it while patients opt out and the node restarts, so that a scan
// meets hidden rows that were saved for today's list, and for an earlier one. DuckDB reads a view without the patients.
const (
	visitsTable   = "visits"
	optOutQueries = 2 // for each dataset
	optOutRounds  = 4
	visitPatients = 40 // that opt out; large sources have further ones
)

// newVisits has many small sources and a few large ones, which all use the same numbers.
func newVisits(r random) Table {
	t := Table{Name: visitsTable, Deliveries: make([][]string, r.between(8, 30)), Columns: []Column{
		{Name: "id", Type: "INT"}, {Name: subjectColumn, Type: "VARCHAR"}, {Name: "v", Type: "INT"},
	}}
	t.Layout = Layout{OrderBy: oneOf(r, "", "v", subjectColumn), Compact: r.percent(40), Replace: r.percent(30)}

	id := 0
	for source := range t.Deliveries {
		rows := r.magnitude(1, 300)
		if source < 3 {
			rows = r.magnitude(1500, 20_000)
		}
		patients, odd := max(visitPatients, rows/oneOf(r, 1, 3, 50)), oneOf(r, 0, 0, 3)
		for i := range rows {
			mrn := visitPatient(r.IntN(patients))
			if r.percent(odd) {
				mrn = oneOf(r, "", `" `+mrn+`"`, mrn+"x")
			}
			id++
			v := r.IntN(1 + min(i/50, 99)) // further groups appear late
			t.Deliveries[source] = append(t.Deliveries[source], fmt.Sprintf("%d,%s,%d", id, mrn, v))
		}
	}
	return t
}

func visitPatient(n int) string { return fmt.Sprintf("P%07d", n) }

// visitsQuery shows no pseudonym.
func visitsQuery(r random) query {
	if r.percent(60) {
		return visitorsQuery(r)
	}
	key := oneOf(r, "_source", "v", "v", "v % 3")
	return query("SELECT " + key + " AS x1, COUNT(*) AS x2" + optional(oneOf(r, "", ", SUM(id) AS x3")) +
		optional(oneOf(r, "", ", COUNT(DISTINCT _subject) AS x4", ", COUNT(DISTINCT _subject) AS x4")) +
		" FROM " + either(visitsTable, "visible") + " /* " + subjectColumn + " */" +
		optional(oneOf(r, "", "", " WHERE v = 7", " WHERE id % 5 > 0", " WHERE _source <> 'H1'")) + " GROUP BY 1")
}

// visitorsQuery compares the patients of two parts of the table, or has a row for each, and sums that up.
func visitorsQuery(r random) query {
	from := " FROM " + either(visitsTable, "visible") + " /* " + subjectColumn + " */"
	test := func() string {
		return fmt.Sprint(oneOf(r, "v", "id % 9"), oneOf(r, " = ", " < ", " > "), r.IntN(9))
	}
	part := func() string { return "SELECT _subject AS p, v" + from + " WHERE " + test() }
	patients := func() string { return "SELECT _subject AS p" + from + " WHERE " + test() }
	when := func(then string) string { return "CASE WHEN " + test() + " THEN " + then + " END" }
	flag := func() string { return "SUM(" + when("1 ELSE 0") + ")" }

	const counts = "SELECT COUNT(*) AS x1, COUNT(DISTINCT p) AS x2 FROM ("
	switch r.IntN(6) {
	case 0:
		operator := oneOf(r, " UNION ", " UNION ALL ", " INTERSECT ", " EXCEPT ")
		return query(counts + patients() + operator + patients() + ") u")
	case 1:
		return query(counts + "SELECT COALESCE(a.p, b.p) AS p FROM (" + patients() + " GROUP BY 1) a" +
			oneOf(r, " JOIN (", " LEFT JOIN (", " FULL JOIN (") + patients() + " GROUP BY 1) b ON a.p = b.p) j")
	case 2:
		return query("SELECT " + oneOf(r, "_source", "v % 3") + " AS x1, COUNT(DISTINCT " + when("_subject") +
			") AS x2" + optional(", COUNT(DISTINCT _subject) AS x3") + from + " GROUP BY 1")
	case 3:
		return query("SELECT COUNT(*) AS x1, SUM(a) AS x2, SUM(b) AS x3, COUNT(c) AS x4 FROM (SELECT MAX(" +
			when("id") + ") AS a, MIN(" + when("id") + ") AS b, SUM(" + when("id") + ") AS c" + from +
			" GROUP BY _subject) g")
	case 4:
		return query("SELECT a AS x1, SUM(b) AS x2, MAX(c) AS x3 FROM (SELECT " + flag() + " AS a, " + flag() +
			" AS b, " + flag() + " AS c" + from + " GROUP BY _subject) g GROUP BY 1")
	}
	return query("SELECT n AS x1, COUNT(DISTINCT p) AS x2 FROM (SELECT p, COUNT(*) OVER (PARTITION BY p) AS n FROM (" +
		part() + " UNION ALL " + part() + ") u) w GROUP BY 1")
}

// optOutChange returns a statement that changes the list in either engine.
func optOutChange(r random) string {
	source := func() string { return fmt.Sprintf("'H%d'", oneOf(r, r.IntN(3), r.IntN(3), r.IntN(12))) }
	if r.percent(20) {
		return "DELETE FROM opt_outs WHERE source = " + source()
	}
	var entries []string
	for _, patient := range r.Perm(visitPatients)[:r.between(1, 6)] {
		at := oneOf(r, source(), source(), source(), source(), source(), "NULL")
		entries = append(entries, "("+at+", '"+visitPatient(patient)+"')")
	}
	return "INSERT INTO opt_outs (source, patient) VALUES " + strings.Join(entries, ", ")
}

// protectVisits leaves both engines with an empty list. It ends the node's anonymous access.
func (c *checker) protectVisits(ctx context.Context) error {
	statements := []string{"DELETE FROM opt_outs WHERE patient IS NOT NULL"}
	if !c.assay.node.NewAccessStore().Policy().HasUsers() {
		statements = append(statements,
			"CREATE USER reader", "GRANT SELECT ON visits TO reader", "GRANT SELECT (id, v) ON visits TO reader")
	}
	for _, sql := range statements {
		if err := c.assay.run(ctx, sql); err != nil {
			return err
		}
	}
	return c.duck.run(`CREATE OR REPLACE TABLE opt_outs (source VARCHAR, patient VARCHAR);
		CREATE OR REPLACE VIEW visible AS FROM visits WHERE NOT EXISTS (
			FROM opt_outs WHERE patient = TRIM(%s) AND COALESCE(source, _source) = _source)`, subjectColumn)
}

// checkOptOuts compares a reader's answer after each change of the list, one of which a restart follows. The query
// decides the changes, so that a Case repeats them.
func (c *checker) checkOptOuts(ctx context.Context, q query) (verdict, error) {
	ctx = access.WithPrincipal(ctx, access.Unrestricted("hunt"))
	if err := c.protectVisits(ctx); err != nil {
		return verdict{}, err
	}

	r := newRandom(uint64(crc32.ChecksumIEEE([]byte(q.sql()))))
	restartsIn := r.between(1, optOutRounds-1)
	for round := range optOutRounds {
		change := optOutChange(r)
		if err := errors.Join(c.assay.run(ctx, change), c.duck.run("%s", change)); err != nil {
			return verdict{}, err
		}
		if round == restartsIn { // the sources that this change has spared have valid files, and the others do not
			if err := c.assay.restart(ctx); err != nil {
				return verdict{}, err
			}
		}
		if v, err := c.checkAsReader(ctx, q); v.fault != "" || err != nil {
			v.detail += " after " + change
			return v, err
		}
	}
	return verdict{}, nil
}

func (c *checker) checkAsReader(ctx context.Context, q query) (verdict, error) {
	want, err := c.duck.execute(q)
	if err != nil {
		return verdict{}, err
	}
	reader, _ := c.assay.node.NewAccessStore().Policy().User("reader")
	got, err := fetch(access.WithPrincipal(ctx, reader.Principal()), c.assay.node.Engine(), q, planner.Debug{})
	if err != nil {
		return verdict{fault: refused, detail: err.Error()}, ctx.Err()
	}
	if detail := firstDifference(got.rows, normalize(want, got.fields, q.ordered()), got.agrees); detail != "" {
		return verdict{fault: differs, detail: detail}, nil
	}
	return verdict{}, nil
}
