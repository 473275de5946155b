package growth_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
)

// database is a node with the table labs, as assay table create recommends it, and a small table t without any rule.
type database struct {
	testing.TB
	node          *node.Node
	root, analyst context.Context
	names         *int // of views and functions so far
}

// labTests is the number of tests in labs. Each of three patients has one result of each, and P3 has opted out. T2 has
// a limit, T3 a word, and T4 two units.
const labTests = 200

func open(tb testing.TB) database {
	settings, err := config.Load(config.Source{
		Flags:  map[string]string{"data": tb.TempDir(), "mirror": "none", "http": "127.0.0.1:0"},
		Lookup: func(string) (string, bool) { return "", false },
	})
	db := database{TB: tb, root: access.WithPrincipal(tb.Context(), access.Unrestricted("root")), names: new(int)}
	db.must(err)
	db.node, err = node.Open(context.Background(), settings, slog.New(slog.DiscardHandler))
	db.must(err)
	tb.Cleanup(func() { _ = db.node.Close() })

	db.define("CREATE TABLE labs (id INT, patient TEXT, collected TIMESTAMP, test TEXT, value DECIMAL(9,1), " +
		"value__comparator TEXT, value__text TEXT, unit TEXT, ref_low DECIMAL(9,1), ref_high DECIMAL(9,1))")
	db.load("labs", labResults())
	db.load("t", "k,v,s\n1,10,a\n2,,b\n3,30,\n")

	cat := db.node.Catalog()
	labs, _ := cat.Snapshot().Table("labs")
	db.must(measure.Declare(db.root, cat, labs, measure.Columns{Test: "test", Value: "value", Unit: "unit"}))
	labs, _ = cat.Snapshot().Table("labs")
	db.must(measure.Standardize(db.root, cat, labs, measure.Standard{}.WithDefaults(cat.Snapshot(), labs), ""))

	db.define("ALTER TABLE labs SET SUBJECT (patient)", "CREATE USER ana", "GRANT analyst TO ana",
		"GRANT SELECT ON labs TO ana", "GRANT SELECT (id, ref_low, ref_high) ON labs TO ana", "GRANT SELECT ON t TO ana",
		"INSERT INTO opt_outs VALUES (NULL, 'P3')",
		"CREATE FUNCTION clip(x) RETURN CASE WHEN x > 9 THEN 9 WHEN x < 0 THEN 0 ELSE x END")
	ana, _ := db.node.NewAccessStore().Policy().User("ana")
	db.analyst = access.WithPrincipal(tb.Context(), ana.Principal())
	return db
}

func labResults() string {
	var csv strings.Builder
	csv.WriteString("id,patient,collected,test,value,unit,ref_low,ref_high\n")
	for id := range 3 * labTests {
		patient, test := id%3+1, id/3+1
		value, unit := fmt.Sprintf("%d.%d", patient, test%10), "mg/L"
		switch {
		case patient == 1 && test == 2:
			value = "<0.5"
		case patient == 1 && test == 3:
			value = "2+"
		case patient == 1 && test == 4:
			unit = "g/L"
		}
		fmt.Fprintf(&csv, "%d,P%d,2025-01-%02d 08:00:00,T%d,%s,%s,1,3\n", id, patient, id%28+1, test, value, unit)
	}
	return csv.String()
}

func (db database) must(err error) {
	db.Helper()
	if err != nil {
		db.Fatal(err)
	}
}

func (db database) load(table, csv string) {
	req := &ingest.Request{Table: table, Source: "H1", Period: "2025-01", Force: true, Body: strings.NewReader(csv)}
	_, err := db.node.Loader().Load(db.root, req)
	db.must(err)
}

func (db database) define(statements ...string) {
	db.Helper()
	for _, sql := range statements {
		if a := db.run(db.root, sql); a.err != nil {
			db.Fatalf("%.200s: %v", sql, a.err)
		}
	}
}

// answer is the outcome of a statement.
type answer struct {
	rows      string // sorted and joined: "a,1 | b,2"
	warnings  string // their codes, likewise
	err       error
	allocated uint64 // bytes, by the whole process
}

func (db database) run(ctx context.Context, sql string) answer {
	return db.send(ctx, &planner.Request{SQL: sql, Cache: "bypass"})
}

// send returns the answer of a statement, and accepts the doubts for which it is refused. Each attempt must be cheap.
func (db database) send(ctx context.Context, req *planner.Request) answer {
	req.Accept = planner.AllMistakes() // the constructs are about cost, and need not make sense
	var mostAllocated uint64
	for {
		a := db.sendOnce(ctx, req)
		mostAllocated = max(mostAllocated, a.allocated)
		refusal, ok := errors.AsType[*planner.Doubts](a.err)
		if !ok || strings.Contains(req.Accept, refusal.Warnings[0].Code) {
			a.allocated = mostAllocated
			return a
		}
		for _, w := range refusal.Warnings {
			req.Accept += "," + w.Code
		}
	}
}

func (db database) sendOnce(ctx context.Context, req *planner.Request) (a answer) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	defer func() {
		runtime.ReadMemStats(&after)
		a.allocated = after.TotalAlloc - before.TotalAlloc
	}()

	res, err := db.node.Engine().Query(ctx, req)
	if err != nil {
		return answer{err: err}
	}
	defer res.Close()

	var rows, codes []string
	b, err := res.Next(ctx)
	for ; b != nil; b, err = res.Next(ctx) {
		b = b.Compact()
		for i := range b.Len {
			var row []string
			for _, c := range b.Cols {
				row = append(row, c.Value(i).String())
			}
			rows = append(rows, strings.Join(row, ","))
		}
	}
	for _, w := range res.Warnings {
		codes = append(codes, w.Code)
	}
	slices.Sort(rows)
	slices.Sort(codes)
	return answer{rows: strings.Join(rows, " | "), warnings: strings.Join(slices.Compact(codes), " | "), err: err}
}
