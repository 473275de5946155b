package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// TestMySQLClients has each client list tables and columns, run a prepared statement and read a million rows. On a
// single node only `make clients` reads that many.
func TestMySQLClients(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes=", nodes), func(t *testing.T) {
			if nodes > 1 {
				notShort(t)
			}
			rows := 10_000
			if nodes > 1 || os.Getenv("ASSAY_MYSQL_TOOLS") != "" && !testing.Short() {
				rows = 1_000_000
			}

			n := startMySQL(t, nodes, rows)
			for _, name := range []string{"go", "mariadb", "mysql", "mysql2", "jdbc", "odbc", "pandas", "dbplyr"} {
				t.Run(name+"/tls", func(t *testing.T) { n.testClient(t, name, true) })
				t.Run(name+"/plain", func(t *testing.T) { n.testClient(t, name, false) })
			}
		})
	}
}

func (n *mysqlNode) testClient(t *testing.T, name string, secure bool) {
	if name == "dbplyr" && !secure {
		t.Skip("conda's RMariaDB uses TLS even with ssl-mode=DISABLED")
	}

	secret := mysqlPassword
	if !secure || name == "dbplyr" { // conda's RMariaDB knows only mysql_native_password
		secret = n.tokenFor(t, "ada").Token
	}

	logged := len(n.log())
	var parts []string
	if name == "go" {
		parts = n.readWithGo(t, secret, secure)
	} else {
		parts = strings.Split(n.runClient(t, name, "ada", secret, secure), "\n---\n")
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
	n.checkLabs(t, strings.Split(parts[2], "\n"))

	signIn := regexp.MustCompile(fmt.Sprintf(`sign-in.*tls\W+%t`, secure))
	pollUntil(t, "the log has "+signIn.String(), func() bool { return signIn.MatchString(n.log()[logged:]) })
}

func (n *mysqlNode) readWithGo(t *testing.T, secret string, secure bool) []string {
	options, all, args := "assay", "SELECT * FROM labs", []any{}
	if secure { // and in the binary protocol
		options, all, args = "assay?tls=skip-verify", all+" WHERE id >= ?", []any{0}
	}
	c, err := n.dial(t, "ada", secret, options)
	noError(t, err)

	return []string{
		c.text("SHOW TABLES") + "\n" + c.text("SHOW COLUMNS FROM labs"),
		c.text("SELECT COUNT(*) FROM labs WHERE id < ? AND note = ?", 100, "Müller 🧪"),
		c.text(all, args...),
	}
}

// TestMySQLTools restores a dump into a MariaDB, and drives a Superset.
func TestMySQLTools(t *testing.T) {
	notShort(t)
	n := startMySQL(t, 1, 50_000)

	t.Run("dump", func(t *testing.T) {
		n.checkLabs(t, strings.Split(n.runClient(t, "dump", "ada", mysqlPassword, true), "\n"))
	})
	t.Run("superset", func(t *testing.T) {
		n.admin(t, "CREATE USER bi IDENTIFIED BY '"+mysqlPassword+"'", "GRANT SELECT (id, amount, taken) ON labs TO bi")
		got := n.runClient(t, "superset", "bi", n.tokenFor(t, "bi").Token, false)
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

// runClient returns the output of an outside program, or skips the test if that is not installed.
func (n *mysqlNode) runClient(t *testing.T, name, user, secret string, secure bool) string {
	t.Helper()
	_, port, _ := net.SplitHostPort(n.address)
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "bash", "client.sh", name)
	cmd.Dir, cmd.Stderr = "testdata/mysql", &stderr
	cmd.Env = append(os.Environ(),
		"DB_PORT="+port, "DB_USER="+user, "MYSQL_PWD="+secret, fmt.Sprint("DB_TLS=", secure), "WORK="+t.TempDir())

	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 77 {
		t.Skipf("%s is not installed; `make clients` runs this test", name)
	} else if err != nil {
		t.Fatalf("%v: %.1000s\n%s", err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}
