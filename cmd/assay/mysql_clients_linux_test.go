package main

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/testtier"
)

// TestMySQLClients has each client list tables and columns, run a prepared statement and read a table: a million rows
// with the tools of `make mysql-drivers`.
func TestMySQLClients(t *testing.T) {
	t.Parallel()
	clients, rows := []string{"go", "mysql2"}, 10_000
	others := []string{"mariadb", "mysql", "jdbc", "odbc", "pandas", "dbplyr"}
	if os.Getenv("ASSAY_MYSQL_TOOLS") != "" {
		clients, others = append(clients, others...), nil
		if !testing.Short() {
			rows = 1_000_000
		}
	}
	for _, name := range others {
		t.Run(name, func(t *testing.T) { t.Skipf("`make mysql-drivers` installs and tests %s", name) })
	}

	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes=", nodes), func(t *testing.T) {
			if nodes > 1 {
				notShort(t)
			} else {
				t.Parallel()
			}
			n := startMySQL(t, nodes, rows)
			n.checkLabs(t, n.readWithHTTP(t), rows)

			for _, secure := range []bool{true, false} {
				for _, name := range clients {
					t.Run(fmt.Sprint(name, "/tls=", secure), func(t *testing.T) { n.testClient(t, name, secure, rows) })
				}
			}
		})
	}
}

// readWithHTTP returns the rows of labs, with times and NULL in MySQL's spelling.
func (n *mysqlNode) readWithHTTP(t *testing.T) string {
	_, body := n.post(t, "/v1/sql?format=csv", "SELECT * FROM labs")
	rows, err := csv.NewReader(strings.NewReader(body)).ReadAll()
	noError(t, err)

	var lines []string
	for _, row := range rows[1:] {
		taken, err := time.Parse(time.RFC3339, row[3])
		if err != nil {
			t.Fatal(err)
		}
		row[3], row[5] = taken.Format("2006-01-02 15:04:05.000000"), cmp.Or(row[5], "NULL")
		lines = append(lines, strings.Join(row, "\t"))
	}
	return strings.Join(lines, "\n")
}

func (n *mysqlNode) testClient(t *testing.T, name string, secure bool, rows int) {
	if name == "dbplyr" && !secure { // conda's RMariaDB cannot be told to decline TLS
		n = n.at(withoutTLS(t, n.address))
	}

	secret := mysqlPassword
	if !secure || name == "dbplyr" { // conda's RMariaDB knows only mysql_native_password
		secret = n.tokenFor(t, "ada").Token
	}

	logged := len(n.log())
	var parts []string
	if name == "go" {
		parts = n.readWithGo(t, secret, secure, rows)
	} else {
		parts = strings.Split(n.runClient(t, name, "ada", secret, secure, rows), "\n---\n")
	}
	if len(parts) != 3 {
		t.Fatalf("want schema, prepared statement and rows, got %.2000q", parts)
	}

	for _, want := range []string{
		"labs", `id\b.*bigint`, `big\b.*bigint`, "amount.*decimal", "taken.*(datetime|timestamp)", "born.*date",
		"note.*(varchar|text)",
	} {
		if !regexp.MustCompile(`(?i)\b` + want).MatchString(parts[0]) {
			t.Errorf("no %s in:\n%s", want, parts[0])
		}
	}
	if parts[1] != "20" {
		t.Errorf("the prepared statement counted %q", parts[1])
	}
	n.checkLabs(t, parts[2], rows)

	signIn := regexp.MustCompile(fmt.Sprintf(`sign-in.*tls\W+%t`, secure))
	pollUntil(t, "the log has "+signIn.String(), func() bool { return signIn.MatchString(n.log()[logged:]) })
}

// withoutTLS returns the address of a proxy for one connection, which removes the offer of TLS from the greeting.
func withoutTLS(t *testing.T, address string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	t.Cleanup(func() { listener.Close() })

	go func() {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		defer client.Close()
		server, err := net.Dial("tcp", address)
		if err != nil {
			return
		}
		defer server.Close()

		// The header, the versions, the connection's ID, half a nonce and the low 16 capabilities, of which TLS is 11.
		head := make([]byte, 4+1+len(system.ServerVersion)+1+4+9+2)
		io.ReadFull(server, head)
		head[len(head)-1] &^= 1 << (11 - 8)
		client.Write(head)
		go io.Copy(server, client)
		io.Copy(client, server)
	}()
	return listener.Addr().String()
}

func (n *mysqlNode) readWithGo(t *testing.T, secret string, secure bool, rows int) []string {
	options, all, args := "assay", fmt.Sprint("SELECT * FROM labs WHERE id < ", rows), []any{}
	if secure { // and in the binary protocol
		options, all, args = "assay?tls=skip-verify", all+" AND id >= ?", []any{0}
	}
	c, err := n.dial(t, "ada", secret, options)
	noError(t, err)

	return []string{
		c.text("SHOW TABLES") + "\n" + c.text("SHOW COLUMNS FROM labs"),
		c.text("SELECT COUNT(*) FROM labs WHERE id < ? AND note = ?", 100, "Müller 🧪"),
		c.text(all, args...),
	}
}

// TestMySQLTools restores a dump into a MariaDB, uploads data frames, and drives a Superset.
func TestMySQLTools(t *testing.T) {
	t.Parallel()
	if os.Getenv("ASSAY_MYSQL_TOOLS") == "" {
		t.Skip("`make mysql-drivers` and `make clients` run this test")
	}
	const rows = 50_000
	n := startMySQL(t, 1, rows)

	t.Run("dump", func(t *testing.T) {
		n.checkLabs(t, n.runClient(t, "dump", "ada", mysqlPassword, true, rows), rows)
	})
	n.admin(t, "CREATE DATABASE study", "GRANT ALL ON study.* TO ada")
	for _, name := range []string{"pandas", "dbplyr", "ibis"} {
		t.Run(name, func(t *testing.T) { n.testUpload(t, name, rows) })
	}
	t.Run("superset", func(t *testing.T) {
		n.admin(t, "CREATE USER bi IDENTIFIED BY '"+mysqlPassword+"'", "GRANT SELECT (id, amount, taken) ON labs TO bi")
		got := n.runClient(t, "superset", "bi", n.tokenFor(t, "bi").Token, false, rows)
		for _, want := range []string{
			"tables: labs\n", "columns: amount id taken\n", "weeks: 11515 20149 18336\n", "sql: 1249975000\n",
			"SELECT command denied to user 'bi'@'127.0.0.1' for column 'note'",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("no %q in:\n%s", want, got)
			}
		}
	})
}

// testUpload has an analyst upload a code list of 10,000 rows, join it and sample the result, and then store tables in
// a database of her own. The list has every third ID.
func (n *mysqlNode) testUpload(t *testing.T, name string, rows int) {
	got := n.runClient(t, "upload-"+name, "ada", n.tokenFor(t, "ada").Token, true, rows)
	const want = "joined: 10000 149985000\nsampled: ok\nstored: 10000 149985000\nreplaced: 3"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	n.connect(t, "ada", "").returns("labs", "SHOW TABLES")
}

// runClient returns the output of an outside program, or skips the test if that is not installed.
func (n *mysqlNode) runClient(t *testing.T, name, user, secret string, secure bool, rows int) string {
	t.Helper()
	testtier.Integration(t, "needs outside clients")
	_, port, _ := net.SplitHostPort(n.address)
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "bash", "client.sh", name)
	cmd.Dir, cmd.Stderr = "testdata/mysql", &stderr
	cmd.Env = append(os.Environ(), "DB_CA="+n.certificate, fmt.Sprint("ROWS=", rows),
		"DB_PORT="+port, "DB_USER="+user, "MYSQL_PWD="+secret, fmt.Sprint("DB_TLS=", secure), "WORK="+t.TempDir())

	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 77 {
		t.Skipf("%s is not installed; `make clients` runs this test", name)
	} else if err != nil {
		t.Fatalf("%v: %.1000s\n%s", err, out, &stderr)
	}
	t.Log("CPU time:", (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Round(time.Millisecond))
	return strings.TrimSpace(string(out))
}
