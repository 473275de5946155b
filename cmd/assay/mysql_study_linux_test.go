package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/testtier"
)

// startStudy makes ada a strict member of the study sugar, and of the older study kidney, which has only H1. Three
// hospitals have P0 to P9, and H3 reports glucose in another unit.
func startStudy(t *testing.T) *mysqlNode {
	n := startMySQL(t, 1, 1)
	n.admin(t, "DROP TABLE labs", `CREATE TABLE labs (patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(9,1),
		value__comparator TEXT, unit TEXT) SUBJECT (patient) PER SOURCE PROTECTED`, "CREATE USER sam DEFAULT ROLE steward")
	call := func(method, path, body string) {
		t.Helper()
		noError(t, n.http(t).Call(t.Context(), method, path, json.RawMessage(body), nil))
	}
	call("PUT", "/v1/tables/labs/measure", `{"test":"test","value":"value","unit":"unit","time":"taken"}`)
	call("PUT", "/v1/tables/labs/standard", `{}`)

	for h, source := range []string{"H1", "H2", "H3"} {
		file := "patient,taken,test,value,unit\n"
		for i := range 10 {
			first, second := fmt.Sprint(90+i, ",mg/dL"), ">300,mg/dL"
			if source == "H3" {
				first, second = "5.7,mmol/L", "6.1,mmol/L"
			}
			file += fmt.Sprintf("P%d,2025-01-09 05:16:00,GLU,%s\nP%[1]d,2025-01-02 05:16:00,GLU,%[3]s\n", i, second, first)
			file += fmt.Sprintf("P%d,2025-01-09 05:16:00,CREA,1.%d,mg/dL\nP%[1]d,2025-01-09 05:16:00,K,4.%[3]d,mmol/L\n",
				i, i, h)
		}
		_, err := n.http(t).Load(t.Context(), client.Upload{
			Table: "labs", Values: url.Values{"source": {source}, "period": {"2025-01"}},
			Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(file)), nil },
		})
		noError(t, err)
	}

	const terms = `"end":"2999-01-01","members":["ada"],"strict_warnings":true,
		"tables":[{"table":"labs","columns":["taken","value"]}]}`
	call("PUT", "/v1/studies/kidney", `{"purpose":"creatinine","hospitals":["H1"],`+terms)
	call("PUT", "/v1/studies/sugar", `{"purpose":"glucose",`+terms)
	steward, member := n.tokenFor(t, "sam").Token, n.tokenFor(t, "ada").Token
	n.token = steward
	call("POST", "/v1/studies/kidney/approve", `{"version":1}`)
	call("POST", "/v1/studies/sugar/approve", `{"version":1}`)
	n.token = member
	return n
}

// TestDocsClientsInAStudy runs the manual's way from sign-in to a plot with the real clients, and checks its figures.
func TestDocsClientsInAStudy(t *testing.T) {
	testtier.Integration(t, "needs outside clients")
	page, err := os.ReadFile("../../docs/clients.md")
	noError(t, err)
	steps, _, _ := strings.Cut(string(page), "## See doubtful answers")
	for _, c := range []struct{ language, variable, program, extension string }{
		{"r", "ASSAY_R", "Rscript", ".r"},
		{"python", "ASSAY_IBIS", "python", ".py"},
	} {
		t.Run(c.language, func(t *testing.T) {
			if os.Getenv(c.variable) == "" {
				t.Skip("`make clients` runs this test")
			}
			n, dir := startStudy(t), t.TempDir()
			host, port, _ := net.SplitHostPort(n.address)
			here := strings.NewReplacer("https://assay.example.org", n.url, "assay.example.org", host, "3306", port,
				"ca.pem", n.certificate)
			checks, err := os.ReadFile("testdata/mysql/study_checks" + c.extension)
			noError(t, err)
			script := ""
			for _, rest := range strings.Split(steps, "```"+c.language+"\n")[1:] {
				block, _, _ := strings.Cut(rest, "```")
				script += here.Replace(block)
			}

			cmd := exec.CommandContext(t.Context(), filepath.Join(os.Getenv(c.variable), "bin", c.program), "-")
			cmd.Dir, cmd.Stdin = dir, strings.NewReader(script+string(checks))
			cmd.Env = append(os.Environ(), "ASSAY_TOKEN="+n.token, "LC_ALL=C.UTF-8", "TZ=UTC", "MPLBACKEND=agg")
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			if plot, err := os.ReadFile(filepath.Join(dir, "glucose.pdf")); !bytes.HasPrefix(plot, []byte("%PDF")) {
				t.Errorf("there is no plot: %v", err)
			}
		})
	}
}

// TestMySQLToolsInAStudy has real tools find the study, and print its summaries and pivots under strict warnings. Each
// begins the lines that are compared with "= ".
func TestMySQLToolsInAStudy(t *testing.T) {
	t.Parallel()
	if os.Getenv("ASSAY_MYSQL_TOOLS") == "" {
		t.Skip("`make mysql-drivers` and `make clients` run this test")
	}
	const (
		tables    = "tables labs labs__all labs_mapping labs_standard labs_standard__all\n"
		reflected = tables + "rows 120 H1 H2 H3 2025-01\nstandard 120\n"
		charted   = tables + "chart H1:10:4 H2:10:4.1 H3:10:4.2\n"
		printed   = tables + "mean 1.45\nby-test 5.55\nby-hospital 12.3\nrows 42\npivot 43.5\nmixed mixed-units\n" +
			"copy 4.1\nmixed-copy mixed-units\n"
	)
	n := startStudy(t)
	for name, want := range map[string]string{
		"dbplyr": printed, "ibis": printed,
		"pandas":   reflected + reflected + "unchosen True\n",
		"superset": charted + charted + "unchosen True\n",
	} {
		t.Run(name, func(t *testing.T) {
			out, got := n.runClient(t, "study-"+name, "ada", n.token, true, 0), ""
			t.Log("\n" + out)
			for line := range strings.Lines(out) {
				if result, ok := strings.CutPrefix(line, "= "); ok {
					got += strings.TrimSpace(result) + "\n"
				}
			}
			if got != want {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}

func TestDoubtfulAnswersReachEveryClient(t *testing.T) {
	n := startStudy(t)
	const mean = "SELECT AVG(value) AS mean FROM study_sugar.labs WHERE test = 'GLU' AND value__comparator IS NULL"
	for query, want := range map[string]string{
		"":                                   `"corrected_sql":"SELECT AVG(value) AS mean, unit FROM`,
		"format=csv":                         `"found":"GLU has 20 results in mg/dL, 20 results in mmol/L"`,
		"accept=units":                       "bad-parameter",
		"accept=mixed-units&doubles=perhaps": "bad-parameter",
		"accept=mixed-units&doubles=true":    `"type":"DOUBLE"}],"rows":[[50.2]`,
		"accept=mixed-units&format=parquet":  `"code":"mixed-units"`,
		"accept=mixed-units&format=arrow":    `"code":"mixed-units"`,
		"accept=mixed-units&format=feather":  `"code":"mixed-units"`,
	} {
		if _, got := n.post(t, "/v1/sql?"+query, mean); !strings.Contains(strings.ReplaceAll(got, "\n", ""), want) {
			t.Errorf("%s: no %s in %q", query, want, got)
		}
	}

	c := n.connect(t, "ada", "")
	if _, err := c.lines(mean); !strings.Contains(fmt.Sprint(err), "SET assay_accept = 'mixed-units'") {
		t.Errorf("a MySQL client gets %v", err)
	}
	long := mean + strings.Repeat(" AND test <> 'other'", 30)
	if _, err := c.lines(long); !strings.HasSuffix(fmt.Sprint(err), "a statement to run instead") {
		t.Errorf("a C client would get half a statement: %v", err)
	}
	c.mentions("AND test <> 'other' GROUP BY unit", "SHOW ERRORS")
	for _, statement := range []string{"SET assay_accept = 'mixed-units'", mean, "ROLLBACK"} {
		c.text(statement)
	}
	c.mentions("mixed-units", "SHOW RECENT WARNINGS")

	command := n.http(t)
	command.ShowsWarnings = true
	if _, err := command.Run(t.Context(), client.Statement{SQL: mean}, io.Discard); err == nil {
		t.Error("a client that shows warnings gets the mean")
	}
	_, err := command.Run(t.Context(), client.Statement{SQL: "SELECT value FROM study_sugar.labs"}, io.Discard)
	noError(t, err)
}

// Ibis copies a table by declaring its columns, and then inserts the rows.
func TestTemporaryTableDeclaresTheHospital(t *testing.T) {
	c := startStudy(t).connect(t, "ada", "")
	c.text("USE study_sugar")
	c.text("CREATE TEMPORARY TABLE kept (`_source` TEXT, value DECIMAL(9,1))")
	c.text("INSERT INTO kept SELECT _source, value FROM labs WHERE test = 'K'")
	c.returns("4.1", "SELECT MAX(value) FROM kept WHERE _source = 'H2'")

	c.text("CREATE TEMPORARY TABLE both_names (`_source_` TEXT, `_source` TEXT)") // as an extract has with __all
	c.text("INSERT INTO both_names (_source, _source_) VALUES ('a', 'b')")
	c.text("UPDATE both_names SET _source = CONCAT(_source, _source_)")
	c.text("CREATE TEMPORARY TABLE again AS SELECT * FROM both_names")
	c.returns("ab/b", "SELECT CONCAT(_source, '/', _source_) FROM again")
}
