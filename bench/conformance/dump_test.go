package conformance_test

import (
	"errors"
	"os/exec"
	"slices"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/storage/testtier"
)

func TestCreateTextRunsOnMariaDB(t *testing.T) {
	testtier.Integration(t, "needs MariaDB")
	m, err := conformance.StartMariaDB(t.TempDir())
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("MariaDB is not installed")
	} else if err != nil {
		t.Fatal(err)
	}
	defer m.Close()

	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	run := func(e conformance.Engine, sql string) [][]*string {
		t.Helper()
		rows, err := e.Query(t.Context(), sql)
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		return rows
	}
	run(a, "SET show_create_dialect = 'mysql'")
	run(a, "CREATE TABLE beds (`bed #` BIGINT UNSIGNED, note TEXT, since DATETIME, free BOOLEAN, fee DECIMAL(30,2), "+
		"extra JSON, x DOUBLE, d DATE) PARTITION BY (month(since)) ORDER BY (`bed #`)")
	run(a, "CREATE VIEW notes AS SELECT `bed #`, CHAR_LENGTH(note) AS n, MICROSECOND(since) AS us FROM beds")
	run(m, *run(a, "SHOW CREATE TABLE beds")[0][1])
	run(m, *run(a, "SHOW CREATE VIEW notes")[0][1])

	for _, e := range []conformance.Engine{a, m} {
		run(e, "INSERT INTO beds (`bed #`, note, since) "+
			"VALUES (18446744073709551615, REPEAT('🛏', 70000), '2100-01-01 00:00:00.000007')")
		got := conformance.Render(run(e, "SELECT * FROM notes"), false, false)
		if !slices.Equal(got, []string{"18446744073709551615\t70000\t7"}) {
			t.Errorf("%T returns %q", e, got)
		}
	}
}
