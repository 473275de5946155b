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

// startStudy makes ada a member of the study sugar. Three hospitals have P0 to P9, and H3 reports in another unit.
func startStudy(t *testing.T) *mysqlNode {
	n := startMySQL(t, 1, 1)
	n.admin(t, "DROP TABLE labs", `CREATE TABLE labs (patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(9,1),
		value__comparator TEXT, unit TEXT) SUBJECT (patient) PER SOURCE PROTECTED`, "CREATE USER sam DEFAULT ROLE steward")
	call := func(method, path, body string) {
		t.Helper()
		noError(t, n.http(t).Call(t.Context(), method, path, json.RawMessage(body), nil))
	}
	call("PUT", "/v1/tables/labs/measure", `{"test":"test","value":"value","unit":"unit","time":"taken"}`)

	for _, source := range []string{"H1", "H2", "H3"} {
		file := "patient,taken,test,value,unit\n"
		for i := range 10 {
			first, second := fmt.Sprint(90+i, ",mg/dL"), ">300,mg/dL"
			if source == "H3" {
				first, second = "5.7,mmol/L", "6.1,mmol/L"
			}
			file += fmt.Sprintf("P%d,2025-01-09 05:16:00,GLU,%s\nP%[1]d,2025-01-02 05:16:00,GLU,%[3]s\n", i, second, first)
		}
		_, err := n.http(t).Load(t.Context(), client.Upload{
			Table: "labs", Values: url.Values{"source": {source}, "period": {"2025-01"}},
			Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(file)), nil },
		})
		noError(t, err)
	}

	call("PUT", "/v1/studies/sugar", `{"purpose":"glucose","end":"2999-01-01","members":["ada"],"strict_warnings":true,
		"tables":[{"table":"labs","columns":["taken","value"]}]}`)
	steward, member := n.tokenFor(t, "sam").Token, n.tokenFor(t, "ada").Token
	n.token = steward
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

func TestDoubtfulAnswersReachEveryClient(t *testing.T) {
	n := startStudy(t)
	const mean = "SELECT AVG(value) AS mean FROM labs WHERE value__comparator IS NULL"
	for query, want := range map[string]string{
		"":                                   "doubtful-answer",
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
	for _, statement := range []string{"SET assay_accept = 'mixed-units'", mean, "ROLLBACK"} {
		c.text(statement)
	}
	c.mentions("mixed-units", "SHOW RECENT WARNINGS")

	command := n.http(t)
	command.ShowsWarnings = true
	_, err := command.Run(t.Context(), client.Statement{SQL: mean}, io.Discard)
	noError(t, err)
}
