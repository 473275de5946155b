package node_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/cockroachdb/datadriven"
)

// laboratory is a node for tests of companion columns, which need both loads and SQL.
type laboratory struct {
	t    *testing.T
	node *node.Node
}

func openLaboratory(t *testing.T) laboratory {
	settings, err := config.Load(config.Source{
		Flags:  map[string]string{"data": t.TempDir(), "mirror": "none", "http": "127.0.0.1:0"},
		Lookup: func(string) (string, bool) { return "", false },
	})
	if err != nil {
		t.Fatal(err)
	}
	n, err := node.Open(context.Background(), settings, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return laboratory{t, n}
}

func (l laboratory) load(table, csv string) {
	l.t.Helper()
	req := &ingest.Request{Table: table, Body: strings.NewReader(csv)}
	if _, err := l.node.Loader().Load(l.t.Context(), req); err != nil {
		l.t.Fatal(err)
	}
}

// run returns the rows of a query in one line, and a line for each warning or error.
func (l laboratory) run(sql string) string {
	res, err := l.node.Engine().Query(l.t.Context(), &planner.Request{SQL: sql})
	if err != nil {
		return "error: " + err.Error()
	}
	defer res.Close()

	var rows []string
	for !res.Changed {
		b, err := res.Next(l.t.Context())
		if err != nil {
			return "error: " + err.Error()
		}
		if b == nil {
			break
		}
		b = b.Compact()
		for i := range b.Len {
			var row []string
			for _, c := range b.Cols {
				row = append(row, c.Value(i).String())
			}
			rows = append(rows, strings.Join(row, ","))
		}
	}

	lines := []string{cmp.Or(strings.Join(rows, " | "), "ok")}
	for _, w := range res.Warnings {
		lines = append(lines, w.Code+": "+w.Message)
	}
	return strings.Join(lines, "\n  ")
}

func (l laboratory) want(want, format string, args ...any) {
	l.t.Helper()
	sql := fmt.Sprintf(format, args...)
	if got := l.run(sql); got != want {
		l.t.Fatalf("%s\n got %s\nwant %s", sql, got, want)
	}
}

func TestCompanionScript(t *testing.T) { runLabScript(t, "testdata/companions.txt") }

func TestStoredScript(t *testing.T) { runLabScript(t, "testdata/stored.txt") }

func runLabScript(t *testing.T, path string) {
	l := openLaboratory(t)
	datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
		if d.Cmd == "load" {
			l.load(d.CmdArgs[0].Key, d.Input+"\n")
			return ""
		}
		var out strings.Builder
		for sql := range strings.SplitSeq(d.Input, "\n") {
			fmt.Fprintln(&out, l.run(sql))
		}
		return out.String()
	})
}

// labResult is the model of a column with its companions.
type labResult struct {
	sign, word string
	number     int
}

func randomLabResult(r *rand.Rand) labResult {
	if r.IntN(5) == 0 {
		return labResult{word: []string{"pending", "2+", "not detected"}[r.IntN(3)]}
	}
	return labResult{sign: []string{"", "", "<", "<=", ">", ">="}[r.IntN(6)], number: 10 * r.IntN(4)}
}

func (v labResult) String() string { return cmp.Or(v.word, fmt.Sprint(v.sign, v.number)) }

// beyond tells whether the nearest and the farthest number that v allows are both on one side (1 or -1) of a bound.
func (v labResult) beyond(side float64, bound int) string {
	if v.word != "" {
		return "NULL"
	}
	ends := map[string][2]float64{"<": {-1e9, -0.1}, "<=": {-1e9, 0}, ">": {0.1, 1e9}, ">=": {0, 1e9}}[v.sign]
	distance := float64(v.number - bound)
	if side*(distance+ends[0]) > 0 && side*(distance+ends[1]) > 0 {
		return "1"
	}
	return "0"
}

// nestLabQuery wraps a query of (id, v) in others that return the same rows.
func nestLabQuery(r *rand.Rand, query string) string {
	forms := []string{
		"SELECT id, w AS v FROM (SELECT v AS w, id FROM (@) a) b",
		"WITH c (k, w) AS (@) SELECT k AS id, w AS v FROM c",
		"SELECT * FROM (@) a WHERE id < 3 UNION ALL SELECT * FROM (@) b WHERE id >= 3",
		"SELECT id, a.v FROM (@) a JOIN (@) b USING (id)",
		"SELECT b.id, b.v FROM (@) a RIGHT JOIN (@) b ON a.id = b.id + 1 AND CERTAINLY_ABOVE(a.v, 5)",
		"SELECT a.id, b.v FROM (@) a FULL JOIN (@) b ON a.id = b.id",
		"SELECT * FROM (@) a ORDER BY id LIMIT 100",
		"SELECT * FROM (@) a QUALIFY ROW_NUMBER() OVER (PARTITION BY id) = 1",
		"SELECT id, (SELECT v FROM (@) b WHERE b.id = a.id) AS v FROM (@) a",
		"SELECT id, IF(id > 2, v + 0, v) AS v FROM (@) a WHERE id IN (SELECT id FROM (@) b)",
	}
	for range r.IntN(4) {
		query = strings.ReplaceAll(forms[r.IntN(len(forms))], "@", query)
	}
	return query
}

func TestCompanionsStayOneValue(t *testing.T) {
	l := openLaboratory(t)
	for seed := range uint64(3) {
		r := rand.New(rand.NewPCG(seed, 3))
		table, column := fmt.Sprint("t", seed), "v"
		l.load(table, "id,v\n0,0\n1,1\n2,2\n3,3\n4,4\n5,5\n")
		l.want("ok", "UPDATE %s SET v = '<0' WHERE id = 0", table)
		l.want("ok", "UPDATE %s SET v = 'lost' WHERE id = 1", table)
		model := []labResult{{sign: "<"}, {word: "lost"}, {number: 2}, {number: 3}, {number: 4}, {number: 5}}
		rows := func() string { return nestLabQuery(r, fmt.Sprintf("SELECT id, %s AS v FROM %s", column, table)) }

		for step := range 20 {
			name, i, j := fmt.Sprintf("n%d_%d", seed, step), r.IntN(len(model)), r.IntN(len(model))
			switch r.IntN(7) {
			case 0:
				model[i] = randomLabResult(r)
				l.want("ok", "UPDATE %s SET %s = '%s' WHERE id = %d", table, column, model[i], i)
			case 1:
				model[i] = labResult{number: j}
				l.want("ok", "UPDATE %s SET %s = %d WHERE id = %d", table, column, j, i)
			case 2:
				model[i] = model[j]
				l.want("ok", "UPDATE %s SET %s = (SELECT v FROM (%s) s WHERE id = %d) WHERE id = %d",
					table, column, rows(), j, i)
			case 3:
				l.want("ok", "ALTER TABLE %s RENAME COLUMN %s TO %s", table, column, name)
				column = name
			case 4:
				l.want("ok", "CREATE TABLE %s AS SELECT * FROM (%s) s", name, rows())
				table, column = name, "v"
			case 5:
				l.want("ok", "INSERT INTO %s SELECT %d, v FROM (%s) s WHERE id = %d", table, len(model), rows(), i)
				model = append(model, model[i])
			case 6:
				v := randomLabResult(r)
				l.want("ok", "INSERT INTO %s VALUES (%d, '%s')", table, len(model), v)
				model = append(model, v)
			}

			bound := 10 * r.IntN(4)
			var want []string
			for _, v := range model {
				want = append(want, v.String()+","+v.beyond(1, bound)+","+v.beyond(-1, bound))
			}
			l.want("ok", "CREATE OR REPLACE VIEW latest (k, x) AS %s", rows())
			l.want(strings.Join(want, " | "), "SELECT AS_REPORTED(x), CERTAINLY_ABOVE(x, %d) + 0, "+
				"CERTAINLY_BELOW(x, %[1]d) + 0 FROM latest ORDER BY k", bound)
			l.want("ok", "DROP VIEW latest")
		}
	}
}

func TestPercentileSign(t *testing.T) {
	s := openQuietSite(t, nil)
	for i, typ := range []string{"DECIMAL(18,4)", "DECIMAL(38,10)", "DOUBLE", "INT"} {
		table := "limits_" + "abcd"[i:i+1]
		s.sql("CREATE TABLE "+table+" (g INT, x "+typ+", x__comparator TEXT)",
			"INSERT INTO "+table+" (g, x) VALUES (1, '<5'), (1, '<5'), (1, 6), (1, 7), (1, '>9'), (1, NULL), "+
				"(2, '>1'), (2, 2), (2, '<=3'), (3, '<5'), (3, 5), (3, 5)")
		signs := "SELECT g, PERCENTILE_SIGN(x, 0.3), PERCENTILE_SIGN(x, 0.5), PERCENTILE_SIGN(x, 0.8) FROM " + table
		s.expect(signs+" GROUP BY g", "1,<=,=,>= | 2,?,?,? | 3,<=,=,=", "")

		s.refuses("SELECT MEDIAN(x) FROM "+table, "doubtful-answer")
		s.expectGaps("SELECT MEDIAN(x), PERCENTILE_SIGN(x, 0.5) FROM " + table)
		s.refuses("SELECT AVG(x), MEDIAN(x), PERCENTILE_SIGN(x, 0.5) FROM "+table, "doubtful-answer")
	}
}
