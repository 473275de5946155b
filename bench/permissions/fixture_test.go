package permissions_test

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// database is a real node. All its callers share one session, which must give none of them another's rights.
type database struct {
	t       testing.TB
	node    *node.Node
	access  *access.Store
	session *sessions.State
}

func open(t testing.TB) *database { return openAt(t, t.TempDir(), "none") }

func openAt(t testing.TB, data, mirror string) *database {
	t.Helper()
	settings, err := config.Load(config.Source{
		Flags:  map[string]string{"data": data, "mirror": mirror, "http": "127.0.0.1:0"},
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
	return &database{t: t, node: n, access: n.NewAccessStore()}
}

// as returns the context of a user. "token" has all rights, and "anonymous" has no principal.
func (db *database) as(name string) context.Context {
	p := access.Unrestricted(name)
	if u, ok := db.access.Policy().User(name); ok {
		p = u.Principal()
	} else if name == "anonymous" {
		return db.t.Context()
	} else if name != "token" {
		db.t.Fatalf("no user %s", name)
	}
	return access.WithPrincipal(db.t.Context(), p)
}

func (db *database) must(statements ...string) {
	db.t.Helper()
	for _, sql := range statements {
		if _, _, err := db.query(db.as("token"), &planner.Request{SQL: sql}); err != nil {
			db.t.Fatalf("%s: %v", sql, err)
		}
	}
}

// attach makes a table of one Parquet file.
func (db *database) attach(table string) {
	db.t.Helper()
	dir := db.t.TempDir()
	err := parquet.WriteFile(filepath.Join(dir, "rows.parquet"), []struct{ N int64 }{{1}})
	if err == nil {
		_, err = db.node.Loader().Attach(db.as("token"), &attach.Request{Table: table, Location: "file://" + dir})
	}
	if err != nil {
		db.t.Fatal(err)
	}
}

func (db *database) load(table, source, csv string) {
	db.t.Helper()
	req := &ingest.Request{Table: table, Source: source, Period: "first", Body: strings.NewReader(csv)}
	if _, err := ingesttest.LoadApproved(db.as("token"), db.node.Loader(), req); err != nil {
		db.t.Fatal(err)
	}
}

// query returns one line for each row and warning.
func (db *database) query(ctx context.Context, req *planner.Request) (string, *planner.Result, error) {
	req.Session = db.session
	res, err := db.node.Engine().Query(ctx, req)
	if err != nil {
		return "", nil, err
	}
	defer res.Close()
	if res.Session != nil {
		db.session = res.Session
	}

	var out strings.Builder
	for {
		b, err := res.Next(ctx)
		if err != nil {
			return "", nil, err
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
			fmt.Fprintln(&out, strings.Join(row, "|"))
		}
	}
	for _, w := range res.Warnings {
		fmt.Fprintf(&out, "warning %s: %s\n", w.Code, w.Message)
	}
	return out.String(), res, nil
}

func describe(err error) string {
	e := errs.As(err)
	if e == nil {
		return "unclassified: " + err.Error()
	}
	return strings.TrimSpace(fmt.Sprintf("error %s: %v %s", e.Code, e, strings.Join(e.Suggestions, " ")))
}

// openLabs has the deliveries of H1 and H2, each with one reject, and a table of secrets. So that rules can be
// tried on their own, neither table has a subject, and analysts and hospitals are granted all tables.
func openLabs(t testing.TB) *database {
	db := open(t)
	db.must("CREATE TABLE labs (site TEXT, patient TEXT, born DATE, seen DATETIME, ward INT, crp DECIMAL(6,1), "+
		"crp__comparator TEXT, crp__text TEXT) ORDER BY (patient)",
		"CREATE TABLE secrets (patient TEXT)", "INSERT INTO secrets VALUES ('Adler')")

	const header = "site,patient,born,seen,ward,crp\n"
	db.load("labs", "H1", header+"H1,Adler,1970-05-06,2025-12-31 23:30:00,1,<5\n"+
		"H1,Berg,1981-07-08,2025-03-01 08:00:00,2,12.5\nH1,Cole,never,2025-03-01 08:00:00,2,1\n")
	db.load("labs", "H2", header+"H2,Dahl,1992-09-10,2025-04-01 09:00:00,3,80\n"+
		",Egan,2003-11-12,2025-05-01 10:00:00,4,7\nH2,Falk,soon,2025-03-01 08:00:00,2,1\n")

	db.must("ALTER TABLE labs SET SUBJECT NONE", "ALTER TABLE secrets SET SUBJECT NONE",
		"GRANT SELECT ON *.* TO analyst", "GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital")
	return db
}
