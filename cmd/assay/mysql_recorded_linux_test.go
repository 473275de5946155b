package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"os"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/go-sql-driver/mysql"
)

// TestMySQLRecordedStatements replays the statements of real clients over both protocols, in a session per client.
// With -v it prints the answers.
func TestMySQLRecordedStatements(t *testing.T) {
	text, err := os.ReadFile("testdata/mysql/statements.tsv")
	noError(t, err)
	n := startMySQL(t, 1, 1)
	n.admin(t, "CREATE TABLE results (hospital TEXT, test_code TEXT, value DECIMAL(9,2), unit TEXT, "+
		"taken_at DATETIME, month TEXT, patient_id TEXT, note TEXT) PARTITION BY (month) ORDER BY (test_code)",
		"INSERT INTO results VALUES ('H1', 'GLU', 5.4, 'mmol/l', '2025-01-02 03:04:05', '2025-01', 'P1', NULL), "+
			"('H2', 'K', 4.2, 'mmol/l', '2025-02-03 04:05:06', '2025-02', 'P2', 'late')")

	var current string
	var conn *mysqlConn
	var browser http.Client
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		fields := strings.SplitN(strings.TrimSpace(line), "\t", 3)
		client, want, sql := fields[0], fields[1], strings.ReplaceAll(fields[2], "⏎", "\n")
		if client != current {
			current, conn = client, n.connect(t, "root", "")
			browser.Jar, _ = cookiejar.New(nil)
		}

		var args []any
		if strings.Contains(sql, "=?") {
			args = []any{"2025-01"}
		}
		rows, err := conn.lines(sql, args...)
		errno := 0
		if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
			errno = int(e.Number)
		} else {
			noError(t, err)
		}
		httpRows, httpErrno := n.askInSession(t, &browser, strings.Replace(sql, "=?", "=:month", 1), args)

		if fmt.Sprint(errno) != want || httpErrno != errno || (len(rows) == 0) != (httpRows == 0) {
			t.Errorf("%s: %.200s: want error %s; got %d rows, %v; over HTTP %d rows, error %d",
				client, sql, want, len(rows), err, httpRows, httpErrno)
		}
		t.Logf("%.90q: %d rows (HTTP %d) %.120q", sql, len(rows), httpRows, strings.Join(rows, "\n"))
	}
}

// askInSession runs a statement over HTTP, with the session in the client's cookies.
func (n *mysqlNode) askInSession(t *testing.T, c *http.Client, sql string, month []any) (rows, errno int) {
	request := map[string]any{"sql": sql}
	if month != nil {
		request["params"] = map[string]any{"month": month[0]}
	}
	body, _ := json.Marshal(request)
	req, err := http.NewRequest(http.MethodPost, n.url+"/v1/sql?format=json", bytes.NewReader(body))
	noError(t, err)
	req.Header.Set("Authorization", "Bearer "+n.token)
	req.Header.Set("Content-Type", "application/json")

	resp, err := c.Do(req)
	noError(t, err)
	defer resp.Body.Close()

	var answer struct {
		Rows  []json.RawMessage
		MySQL *api.MySQLCode
	}
	noError(t, json.NewDecoder(resp.Body).Decode(&answer))
	if answer.MySQL != nil {
		return 0, answer.MySQL.Errno
	}
	if resp.StatusCode != http.StatusOK {
		t.Errorf("%.200s: status %d without a MySQL error number", sql, resp.StatusCode)
	}
	return len(answer.Rows), 0
}
