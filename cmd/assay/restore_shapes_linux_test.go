package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
)

func (c *restorable) loadPeople(tables ...string) {
	for _, table := range tables {
		c.do("PUT /v1/tables/"+table+"/load?source=H1&period=2025-01 patient,born,value\nP1,1961,5\nP2,1975,7\n",
			"ALTER TABLE "+table+" SET SUBJECT NONE")
	}
}

// follow takes a step that the restore has advised.
func (c *restorable) follow(report, start string) {
	c.t.Helper()
	step := regexp.MustCompile(start + ".*").FindString(report)
	if step == "" {
		c.t.Fatalf("%s is not advised:\n%s", start, report)
	}
	c.do(step)
}

func (c *restorable) await(step, want string) {
	c.t.Helper()
	eventually(c.t, func() error {
		if got := c.ask("root", step); got != want {
			return fmt.Errorf("%s: got %s, want %s", step, got, want)
		}
		return nil
	})
}

const wholePeople = "patient,born,value P1,1961,5 P2,1975,7"

func TestRestoreClosesOlderShapes(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "ada DEFAULT ROLE analyst", "out", "study")
	c.loadPeople("cleaned", "served", "rebuilt", "swapped", "ended", "slip")
	c.do("GRANT SELECT ON ended TO study", "GRANT SELECT (born, value) ON cleaned TO study",
		"assay table unpublish cleaned", "CREATE DATABASE d", "CREATE TABLE d.old AS SELECT 1 AS n",
		"CREATE SQL SECURITY DEFINER VIEW years AS SELECT MAX(born) AS y FROM slip", "GRANT SELECT ON years TO study",
		"assay backup create --wait",

		"ALTER TABLE cleaned DROP COLUMN born", "GRANT SELECT ON cleaned TO out", "assay table publish cleaned",
		"ALTER TABLE served DROP COLUMN born", "ALTER TABLE slip DROP COLUMN born", "DROP TABLE ended",
		`PUT /v1/endpoints/all {"sql":"SELECT * FROM served ORDER BY 1","run_as":"owner"}`,
		"GRANT EXECUTE ON ENDPOINT `all` TO out",
		"CREATE OR REPLACE TABLE rebuilt AS SELECT 'x' AS patient FROM rebuilt",
		"CREATE TABLE fresh AS SELECT 'x' AS patient", "RENAME TABLE swapped TO former, fresh TO swapped",
		"CREATE SQL SECURITY DEFINER VIEW v1 AS SELECT patient FROM rebuilt", "GRANT SELECT ON v1 TO out",
		"CREATE SQL SECURITY DEFINER VIEW v2 AS SELECT patient FROM swapped", "GRANT SELECT ON v2 TO out",
		"DROP DATABASE d", "CREATE DATABASE d", "GRANT SELECT ON d.* TO out")

	// The old cluster goes on after the restore, so the first start grafts a second time.
	data := filepath.Join(t.TempDir(), "data")
	report := c.run("restore", "--from", c.mirror, "--data", data, "--backup", "latest")
	t.Log(report)
	c.do("CREATE USER late DEFAULT ROLE steward")
	c.tokens["late"] = c.change("POST /v1/tokens", `{"user":"late"}`).Token
	c.p.stop()
	c.serve(t, data, c.mirror)

	for _, table := range []string{"cleaned", "served", "rebuilt", "swapped", "ended", "slip"} {
		c.expect("ada", "SELECT * FROM "+table+" ORDER BY 1", wholePeople)
	}
	const withoutBorn = "patient,value P1,5 P2,7"
	c.expect("out", "SELECT * FROM cleaned ORDER BY 1", withoutBorn)
	c.expect("late", "SELECT * FROM cleaned ORDER BY 1", withoutBorn)
	c.expect("study", "SELECT * FROM cleaned ORDER BY 1", "value 5 7")
	c.expect("out", "GET /v1/q/all.csv", withoutBorn)
	c.expect("study", "SELECT * FROM years", "y 1975")
	c.expect("study", "SELECT * FROM ended", "unknown-table")
	c.expect("late", "SELECT * FROM ended", "access-denied")
	c.expect("out", "SELECT * FROM d.old", "unknown-table")
	c.expect("out", "SELECT * FROM v1", "view-invalid")
	c.expect("out", "SELECT * FROM v2", "view-invalid")
	expectListed(t, c.ask("root", "GET /v1/tables/cleaned/publication"), `"published":false`)
	expectListed(t, c.send(0, "out", "POST /v1/sql", "SELECT * FROM v1").body, "closed_by_restore")
	c.do("assay export " + t.TempDir())

	c.follow(report, "DROP MASK closed_by_restore ON")
	c.expect("out", "SELECT * FROM cleaned ORDER BY 1", wholePeople)
	c.follow(report, "DROP ROW POLICY .*rebuilt")
	c.expect("out", "SELECT * FROM v1 ORDER BY 1", "patient P1 P2")
	c.do("ALTER TABLE served DROP COLUMN born")
	c.expect("out", "GET /v1/q/all.csv", withoutBorn)
}

func TestRestoreTakesListsAndFunctionsOfGrantedQueries(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "out")
	c.loadPeople("labs")
	c.do("CREATE REFERENCE TABLE declared (patient TEXT) SUBJECT NONE",
		"CREATE TABLE plain (patient TEXT, why TEXT)",
		"CREATE TABLE joined (id TEXT)", "CREATE REFERENCE TABLE gone (patient TEXT)",
		"CREATE FUNCTION shown(p VARCHAR) RETURN p", "CREATE FUNCTION ended(p VARCHAR) RETURN p",
		"CREATE TABLE anti (id TEXT, why TEXT)", "CREATE VIEW inner_view AS SELECT patient FROM labs")
	const definer, rows = "SQL SECURITY DEFINER", "SELECT patient FROM labs "
	views := [][2]string{
		{definer, rows + "WHERE patient NOT IN (SELECT patient FROM declared)"},
		{definer, rows + "l WHERE NOT EXISTS (SELECT 1 FROM plain o WHERE o.patient = l.patient)"},
		{definer, rows + "LEFT JOIN joined ON id = patient WHERE id IS NULL"},
		{definer, rows + "WHERE patient NOT IN (SELECT patient FROM gone)"},
		{definer, "SELECT shown(patient) AS p FROM labs"},
		{definer, "SELECT ended(patient) AS p FROM labs"},
		{definer, "SELECT * FROM inner_view"},
		{"MATERIALIZED", rows + "WHERE patient NOT IN (SELECT patient FROM declared)"},
		{definer, rows + "LEFT JOIN anti ON id = patient WHERE value > 0 AND id IS NULL"},
	}
	for i, v := range views {
		c.do(fmt.Sprintf("CREATE %s VIEW v%d AS %s", v[0], i, v[1]), fmt.Sprintf("GRANT SELECT ON v%d TO out", i))
	}
	c.do("assay backup create --wait", "INSERT INTO declared VALUES ('P1')", "INSERT INTO plain VALUES ('P1', '')",
		"INSERT INTO joined VALUES ('P1')", "DROP TABLE gone", "DROP FUNCTION ended", "DROP VIEW inner_view",
		"CREATE OR REPLACE FUNCTION shown(p VARCHAR) RETURN 'hidden'", "REFRESH MATERIALIZED VIEW v7",
		"INSERT INTO anti VALUES ('P1', '')")

	newest := map[string]string{}
	for i := range views {
		question := fmt.Sprintf("SELECT * FROM v%d", i)
		newest[question] = c.ask("out", question)
	}
	report := c.restore(t, c.mirror)
	for question, want := range newest {
		if c.expect("out", question, want); strings.Contains(want, "P1") {
			t.Errorf("%s has shown P1 before the restore", question)
		}
	}
	expectListed(t, report, "gone_restored", "table plain: with its newest rows")
	c.expect("root", "SELECT MIN(ended_restored(patient)) AS p FROM inner_view_restored", "p P1")
}

func TestRestoreFitsTheNewestRulesToOlderColumns(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "ada DEFAULT ROLE analyst", "out")
	c.loadPeople("labs", "flagged", "retyped")
	c.do("assay backup create --wait", "RENAME TABLE labs TO results",
		"ALTER TABLE results RENAME COLUMN value TO glucose", "ALTER TABLE results RENAME COLUMN born TO value",
		"ALTER TABLE results ADD COLUMN phone TEXT", "ALTER TABLE results ADD COLUMN junk TEXT",
		"CREATE MASK ON results (phone) USING NULL", "CREATE MASK ON results (value) USING NULL",
		"ALTER TABLE results SET SUBJECT (patient)", "GRANT SELECT (junk, glucose) ON results TO out",
		"GRANT SELECT (value, glucose, phone) ON results TO ada",
		"ALTER TABLE flagged ADD COLUMN objects INT", "CREATE ROW POLICY p ON flagged USING (objects IS NULL)",
		"ALTER TABLE retyped MODIFY COLUMN born VARCHAR", "GRANT SELECT (born) ON retyped TO out",
		`PUT /v1/tables/retyped/measure {"test":"born","value":"value"}`,
		"CREATE TABLE scratch (n INT)")

	report := c.restore(t, c.mirror)
	expectListed(t, report, "its name in the backup is labs", "flagged.objects", "table scratch: not restored")
	c.expect("ada", "SELECT * FROM results ORDER BY 2", "value,glucose,phone ,5, ,7,")
	c.expect("ada", "SELECT * FROM flagged", "access-denied")
	c.expect("out", "SELECT * FROM retyped ORDER BY 1", "born 1961 1975")
	c.do("ALTER TABLE results ADD COLUMN name TEXT")
	c.expect("out", "SELECT * FROM results ORDER BY 1", "glucose 5 7")
	expectListed(t, c.run("table", "show", "results"), "subject patient")
	expectListed(t, c.ask("root", "GET /v1/tables/retyped/measure"), `"test":"born"`)
}

func TestRestoreLosesNoRowAndDrawsNoPeriodTwice(t *testing.T) {
	t.Parallel()
	c := newRestorable(t)
	deliver := func(period string) {
		var file strings.Builder
		for i := range 40 {
			fmt.Fprintf(&file, "P%d,%s\n", i, period[6:])
		}
		c.do("PUT /v1/tables/labs/load?source=H1&period=" + period + " patient,value\n" + file.String())
	}
	deliver("2025-01")
	deliver("2025-02")
	const counts = " AS SELECT _period, COUNT(DISTINCT patient) AS n FROM labs GROUP BY 1"
	c.do("ALTER TABLE labs SET SUBJECT (patient)", "CREATE RELEASE kept FOR PERIOD '2025-01'"+counts,
		"CREATE RELEASE dropped FOR PERIOD '2025-01'"+counts, "assay backup create --wait",
		"ALTER RELEASE kept ADD ALL", "ALTER RELEASE dropped ADD ALL", "DROP RELEASE dropped")
	deliver("2025-03")
	released := c.ask("root", "SELECT * FROM kept ORDER BY 1")
	dryRun := c.run("table", "lifecycle", "labs", "--keep-periods", "1", "--dry-run")
	c.do("CREATE MATERIALIZED VIEW monthly"+counts,
		"assay table lifecycle labs --keep-periods 1 "+regexp.MustCompile(`--confirm \w+`).FindString(dryRun),
		`PUT /v1/schedules/purge {"cron":"@yearly","sql":"DELETE FROM labs"}`)

	drawsNothingTwice := func() {
		c.expect("root", "SELECT * FROM kept ORDER BY 1", released)
		c.expect("root", "ALTER RELEASE kept ADD PERIOD '2025-02'", "already-released")
		c.expect("root", "ALTER RELEASE dropped ADD ALL", "already-released")
	}
	c.restore(t, "none", "--old-access")
	drawsNothingTwice()
	report := c.restore(t, c.mirror)
	drawsNothingTwice()

	c.await("SELECT * FROM monthly ORDER BY 1", "_period,n 2025-01,40 2025-02,40")
	expectListed(t, c.ask("root", "GET /v1/schedules/purge"), `"state":"paused"`)
	expectListed(t, c.run("table", "lifecycle", "labs"), "retention waits")
	expectListed(t, c.run("cluster", "status"), "retire nothing since the restore of a backup: labs")
	c.expect("root", "SELECT COUNT(*) AS n FROM labs", "n 80")
	c.follow(report, "assay table lifecycle")
	c.await("SELECT COUNT(*) AS n FROM labs", "n 40")
}

func TestRestoredValuesKeepTheirUnits(t *testing.T) {
	t.Parallel()
	c := newRestorable(t)
	c.loadPeople("converted", "rebuilt")
	const units, measure = `/units {"born":"a","value":"mmol/L"}`, `/measure {"test":"patient","value":"value"}`
	c.do("PUT /v1/tables/converted"+units, "PUT /v1/tables/rebuilt"+units, "assay backup create --wait",
		"UPDATE converted SET value = value * 18", "ALTER TABLE converted DROP COLUMN born",
		"CREATE OR REPLACE TABLE rebuilt AS SELECT value * 18 AS value, patient FROM rebuilt")
	for _, table := range []string{"converted", "rebuilt"} {
		c.do("PUT /v1/tables/"+table+`/units {"value":"mg/dL"}`, "PUT /v1/tables/"+table+measure)
	}

	c.restore(t, c.mirror)
	for _, table := range []string{"converted", "rebuilt"} {
		expectListed(t, c.ask("root", "GET /v1/tables/"+table+"/units"), `"born":"a","value":"mmol/L"`)
		expectListed(t, c.ask("root", "GET /v1/tables/"+table+"/measure"), `"test":"patient","value":"value"`)
	}
}

// assay apply prunes a column and then its mask.
func TestDroppedColumnStaysHiddenInThePast(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "ada DEFAULT ROLE analyst")
	c.loadPeople("labs")
	c.do("CREATE MASK ON labs (born) USING NULL")
	past := "POST /v1/sql?format=csv&at=" + c.sql("SELECT 1").header.Get(api.CatalogIndexHeader)
	c.do("DELETE /v1/tables/labs/columns/born", "DROP MASK ON labs (born)")
	c.expect("ada", past+" SELECT * FROM labs ORDER BY 1", "patient,value P1,5 P2,7")
	c.expect("root", past+" SELECT * FROM labs ORDER BY 1", wholePeople)
}

func TestRestoreBringsBackARegisterWithoutItsConsents(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "ada DEFAULT ROLE analyst", "out")
	c.loadPeople("labs")
	c.do("PUT /v1/tables/consent/load id,since\nP1,2020\nP2,2021\n",
		"CREATE SQL SECURITY DEFINER VIEW v AS SELECT patient FROM labs JOIN consent ON id = patient",
		"GRANT SELECT ON v TO out", "assay backup create --wait", "DELETE FROM consent WHERE id = 'P1'")
	report := c.restore(t, c.mirror)
	c.expect("ada", "SELECT id FROM consent ORDER BY 1", "id P1 P2")
	c.expect("out", "SELECT * FROM v", "view-invalid")
	c.follow(report, "DROP ROW POLICY")
	c.expect("out", "SELECT * FROM v ORDER BY 1", "patient P1 P2")
}

func TestRestoreKeepsMasksAndErasuresOfRemadeColumns(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "ada DEFAULT ROLE analyst")
	c.loadPeople("retyped", "masked", "erased")
	c.do("assay backup create --wait",
		"ALTER TABLE retyped MODIFY COLUMN born VARCHAR", "ALTER TABLE retyped RENAME COLUMN born TO id",
		"CREATE OR REPLACE TABLE masked AS SELECT patient AS id, value FROM masked",
		"CREATE OR REPLACE TABLE erased AS SELECT born AS id, value FROM erased",
		"CREATE MASK ON retyped (id) USING NULL", "CREATE MASK ON masked (id) USING NULL",
		"ALTER TABLE retyped SET SUBJECT (id)", "ALTER TABLE erased SET SUBJECT (id)", "assay erase 1961 --yes",
		"GRANT SELECT (patient, id, value) ON retyped TO ada", "GRANT SELECT ON erased TO ada")
	expectListed(t, c.restore(t, c.mirror), "ALTER TABLE erased SET SUBJECT")
	c.expect("ada", "SELECT * FROM retyped", "patient,id,value P2,,7")
	c.expect("ada", "SELECT * FROM masked ORDER BY 1", "value,id 5, 7,")
	c.expect("ada", "SELECT * FROM erased", "unknown-table")
}

func TestUndoingARestoreRepeatsASwap(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "out")
	c.loadPeople("labs")
	c.do("assay backup create --wait", "CREATE TABLE mended AS SELECT value * 10 AS value FROM labs",
		"RENAME TABLE labs TO former, mended TO labs", "GRANT SELECT ON labs TO out")
	c.restore(t, c.mirror)
	c.expect("out", "SELECT * FROM labs", "unknown-table")
	c.restore(t, c.mirror, "--backup", regexp.MustCompile(`\S+-set-aside`).FindString(c.run("backup", "list")))
	c.expect("out", "SELECT * FROM labs ORDER BY 1", "value 50 70")
	c.expect("root", "SELECT * FROM former ORDER BY 1", wholePeople)
}

func TestRestoreErasesResultsUnderAnEarlierNumber(t *testing.T) {
	t.Parallel()
	c := newRestorable(t)
	keys := map[string]string{"plain": "", "keyed": ", PRIMARY KEY (id)", "paired": ", PRIMARY KEY (patient, id)"}
	for table, key := range keys {
		c.do("CREATE TABLE "+table+" (id TEXT, patient TEXT, value INT"+key+") SUBJECT (patient)",
			"INSERT INTO "+table+" VALUES ('R1', 'P1', 1), ('R2', 'P2', 2), ('R3', 'P2', 3)")
	}
	c.do("assay backup create --wait")
	for table := range keys {
		c.do("UPDATE " + table + " SET patient = 'P9', value = 7 WHERE id = 'R2'")
	}
	c.do("assay erase P9 --yes")
	c.restore(t, c.mirror)
	for table := range keys {
		c.do("INSERT INTO " + table + " VALUES ('R4', 'P2', 4)")
		c.expect("root", "SELECT value FROM "+table+" ORDER BY 1", "value 1 3 4")
	}
}

func TestRestoreKeepsWishesInCopies(t *testing.T) {
	t.Parallel()
	c := newRestorable(t, "ada")
	c.do("CREATE TABLE labs (patient TEXT, value INT) SUBJECT (patient) PER SOURCE PROTECTED",
		"PUT /v1/tables/labs/load?source=H1&period=2025-01 patient,value\nP1,1\nP2,2\nP3,4\nP4,8\nP5,8\n",
		"CREATE TABLE sums AS SELECT SUM(value) AS value FROM labs GROUP BY labs.value",
		"CREATE TABLE rebuilt AS SELECT DISTINCT value FROM labs WHERE value < 8",
		"CREATE TABLE updated AS SELECT 1 AS k, 0 AS value", "GRANT SELECT ON sums TO ada",
		"assay backup create --wait",

		"CREATE OR REPLACE TABLE rebuilt AS SELECT SUM(value) AS value FROM labs",
		"SET STATEMENT assay_reveal_hidden = 1 FOR UPDATE updated SET value = (SELECT MAX(value) FROM labs WHERE value = k)",
		"GRANT SELECT ON updated TO ada", "UPDATE labs SET patient = 'P9' WHERE patient = 'P3'",
		"INSERT INTO opt_outs VALUES ('H1', 'P1')", "assay erase P2 P9 --source H1 --yes")
	c.restore(t, c.mirror)

	c.expect("ada", "SELECT value FROM sums ORDER BY 1", "value 4 16")
	c.expect("root", "SELECT value FROM rebuilt ORDER BY 1", "value 1 4")
	c.expect("ada", "SELECT value FROM updated", "value 0")
	c.do("assay erase P9 --source H1 --other-numbers --yes") // only the link knows that P9 was P3
	c.expect("root", "SELECT value FROM sums ORDER BY 1", "value 1 16")
}
