package main

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/go-sql-driver/mysql"
)

const (
	mysqlPassword = "correct horse battery staple"
	labsColumns   = "(id BIGINT, big BIGINT UNSIGNED, amount DECIMAL(12,4), taken DATETIME(6), born DATE, note TEXT)"
)

// mysqlNode is a node with both protocols, the analyst ada and the table labs.
type mysqlNode struct {
	*process
	address string
	token   string   // an administrator's
	labs    []string // the rows as MySQL clients print them, by ID

	certificate string // the file that clients trust
	elsewhere   string // the address of another node, if there is one
}

// startMySQL starts one node, or three and returns a follower.
func startMySQL(t *testing.T, nodes, rows int) *mysqlNode {
	t.Helper()
	n := &mysqlNode{}
	flags := []string{"--mysql", "127.0.0.1:0", "--mirror", "none"}
	data := filepath.Join(t.TempDir(), "data")
	if nodes == 1 {
		n.process = serve(t, binary(t), data, flags...)
	} else {
		members := newFleet(t, nodes, site{flags: append(flags, "--auth-grace", "2m")}).members
		n.process, data, n.elsewhere = members[nodes-1].p, members[nodes-1].data, mysqlAddress(t, members[0].p)
	}
	n.address, n.certificate = mysqlAddress(t, n.process), filepath.Join(data, mysqlCertFile)

	n.admin(t, "CREATE TABLE labs "+labsColumns)
	n.loadLabs(t, rows)
	n.admin(t, "CREATE USER root IDENTIFIED BY '"+mysqlPassword+"' DEFAULT ROLE administrator")
	session, err := n.http(t).Login(t.Context(), "root", mysqlPassword)
	noError(t, err)
	n.token = session.Token
	n.admin(t, "CREATE USER ada IDENTIFIED BY '"+mysqlPassword+"' DEFAULT ROLE analyst",
		"ALTER TABLE labs SET SUBJECT NONE", "GRANT SELECT ON *.* TO analyst",
		"GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital")
	return n
}

// at returns the same database behind another address.
func (n *mysqlNode) at(address string) *mysqlNode {
	other := *n
	other.address = address
	return &other
}

func mysqlAddress(t *testing.T, p *process) string {
	t.Helper()
	match := regexp.MustCompile(`accepting MySQL clients.*?(127\.0\.0\.1:\d+)`).FindStringSubmatch(p.log())
	if match == nil {
		t.Fatalf("no MySQL address in:\n%s", p.log())
	}
	return match[1]
}

// loadLabs loads rows that reach the limits of each type.
func (n *mysqlNode) loadLabs(t *testing.T, rows int) {
	t.Helper()
	file := []byte("id\tbig\tamount\ttaken\tborn\tnote\n")
	notes := []string{"Müller 🧪", "NULL", "it's <5 µg/l", "a note that is longer than thirty-two bytes", "K"}
	for id := range int64(rows) {
		taken := time.UnixMicro(1735689600e6 + id*30_015_625).UTC().Format("2006-01-02 15:04:05.000000")
		born := time.Unix((id%40_000-20_000)*86_400, 0).UTC().Format(time.DateOnly)
		line := fmt.Sprintf("%d\t%d\t%d.%04d\t%s\t%s\t%s",
			id, ^uint64(id), id%999-500, id%1e4, taken, born, notes[id%5])
		n.labs = append(n.labs, line)
		file = append(append(file, strings.Replace(line, "NULL", "", 1)...), '\n')
	}

	_, err := n.http(t).Load(t.Context(), client.Upload{
		Table: "labs", Name: "labs.tsv", Values: url.Values{"max_rejects": {"0"}},
		Open: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(file)), nil },
	})
	noError(t, err)
}

// checkLabs expects the first rows of labs, in any order.
func (n *mysqlNode) checkLabs(t *testing.T, text string, rows int) {
	t.Helper()
	if got := strings.Count(text, "\n") + 1; got != rows {
		t.Fatalf("got %d rows, want %d: %.300q", got, rows, text)
	}
	seen := make([]bool, rows)
	for line := range strings.SplitSeq(text, "\n") {
		first, _, _ := strings.Cut(line, "\t")
		id, _ := strconv.Atoi(first)
		if id < 0 || id >= rows || seen[id] {
			t.Fatalf("unexpected row %q", line)
		}
		if seen[id] = true; line != n.labs[id] {
			t.Fatalf("got %q, want %q", line, n.labs[id])
		}
	}
}

func (n *mysqlNode) http(t *testing.T) *client.Client {
	t.Helper()
	return (&member{url: n.url}).clientWith(t, n.token)
}

// admin runs statements over HTTP.
func (n *mysqlNode) admin(t *testing.T, statements ...string) {
	t.Helper()
	for _, text := range statements {
		if _, err := n.http(t).Run(t.Context(), client.Statement{SQL: text, Format: "csv"}, io.Discard); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
}

func (n *mysqlNode) tokenFor(t *testing.T, user string) api.Credential {
	t.Helper()
	token, err := n.http(t).CreateToken(t.Context(), api.TokenRequest{User: user})
	noError(t, err)
	return token
}

func (n *mysqlNode) post(t *testing.T, path, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequest(http.MethodPost, n.url+path, strings.NewReader(body))
	noError(t, err)
	req.Header.Set("Authorization", "Bearer "+n.token)
	return do(t, req)
}

// dial opens one connection. rest is the database and the driver's options.
func (n *mysqlNode) dial(t *testing.T, user, secret, rest string) (*mysqlConn, error) {
	t.Helper()
	cfg, err := mysql.ParseDSN(fmt.Sprintf("%s:%s@tcp(%s)/%s", user, secret, n.address, rest))
	noError(t, err)
	cfg.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	noError(t, err)

	db := sql.OpenDB(connector)
	t.Cleanup(func() { db.Close() })
	conn, err := db.Conn(t.Context())
	if err == nil {
		t.Cleanup(func() { conn.Close() })
	}
	return &mysqlConn{conn, t}, err
}

func (n *mysqlNode) connect(t *testing.T, user, options string) *mysqlConn {
	t.Helper()
	c, err := n.dial(t, user, mysqlPassword, "assay?"+options)
	noError(t, err)
	return c
}

type mysqlConn struct {
	*sql.Conn
	t *testing.T
}

// loader opens a connection for a load that is to fail, since the driver closes it afterwards.
func (n *mysqlNode) loader(t *testing.T, user string) *mysqlConn {
	t.Helper()
	return n.connect(t, user, "allowAllFiles=true")
}

// unclosed is a connection that its driver cannot close.
type unclosed struct{ net.Conn }

func (unclosed) Close() error { return nil }

// warningsOfFailedLoad returns the packets that answer SHOW WARNINGS after a failed load. Other drivers keep such a
// session, so the test continues on the socket that this one has given up.
func (n *mysqlNode) warningsOfFailedLoad(t *testing.T, load string) string {
	t.Helper()
	socket, err := net.Dial("tcp", n.address)
	noError(t, err)
	defer socket.Close()
	cfg, err := mysql.ParseDSN(fmt.Sprintf("root:%s@tcp(%s)/assay?allowAllFiles=true", mysqlPassword, n.address))
	noError(t, err)
	cfg.DialFunc = func(context.Context, string, string) (net.Conn, error) { return unclosed{socket}, nil }
	connector, err := mysql.NewConnector(cfg)
	noError(t, err)
	db := sql.OpenDB(connector)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), load)
	wantMySQLError(t, err, "1105")

	const queryAndQuit = "\x0e\x00\x00\x00\x03SHOW WARNINGS" + "\x01\x00\x00\x00\x01"
	_, err = io.WriteString(socket, queryAndQuit)
	noError(t, err)
	answer, err := io.ReadAll(socket)
	noError(t, err)
	return string(answer)
}

// lines returns each row with tabs between its values. With arguments, the driver prepares the statement.
func (c *mysqlConn) lines(text string, args ...any) (lines []string, err error) {
	rows, err := c.QueryContext(c.t.Context(), text, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	for more := true; more; more = rows.NextResultSet() {
		names, _ := rows.Columns()
		cells, targets := make([]sql.NullString, len(names)), make([]any, len(names))
		for i := range cells {
			targets[i] = &cells[i]
		}
		for values := make([]string, len(names)); rows.Next(); lines = append(lines, strings.Join(values, "\t")) {
			if err := rows.Scan(targets...); err != nil {
				return nil, err
			}
			for i, cell := range cells {
				if values[i] = cell.String; !cell.Valid {
					values[i] = "NULL"
				}
			}
		}
	}
	return lines, rows.Err()
}

func (c *mysqlConn) text(text string, args ...any) string {
	c.t.Helper()
	lines, err := c.lines(text, args...)
	if err != nil {
		c.t.Errorf("%.200s: %v", text, err)
	}
	return strings.Join(lines, "\n")
}

func (c *mysqlConn) returns(want, text string, args ...any) {
	c.t.Helper()
	if got := c.text(text, args...); got != want {
		c.t.Errorf("%.200s:\n got %.300q\nwant %.300q", text, got, want)
	}
}

func (c *mysqlConn) mentions(want, text string) {
	c.t.Helper()
	if got := c.text(text); !strings.Contains(got, want) {
		c.t.Errorf("%s: no %q in %q", text, want, got)
	}
}

func (c *mysqlConn) affects(want int64, text string, args ...any) {
	c.t.Helper()
	if res, err := c.ExecContext(c.t.Context(), text, args...); err != nil {
		c.t.Errorf("%s: %v", text, err)
	} else if got, _ := res.RowsAffected(); got != want {
		c.t.Errorf("%s: %d rows affected, want %d; %s", text, got, want, c.text("SHOW WARNINGS"))
	}
}

func (c *mysqlConn) fails(want, text string, args ...any) {
	c.t.Helper()
	_, err := c.lines(text, args...)
	wantMySQLError(c.t, err, want)
}

// awaitEnd waits until the server has closed the connection.
func (c *mysqlConn) awaitEnd() {
	c.t.Helper()
	pollUntil(c.t, "the connection has ended", func() bool {
		err := c.PingContext(c.t.Context())
		return err != nil && !errors.As(err, new(*mysql.MySQLError))
	})
}

func wantMySQLError(t *testing.T, err error, prefix string) {
	t.Helper()
	if err == nil || !strings.HasPrefix(err.Error(), "Error "+prefix) {
		t.Errorf("got %v, want Error %s", err, prefix)
	}
}

func localFile(t *testing.T, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "file.txt")
	noError(t, os.WriteFile(name, []byte(content), 0o600))
	return name
}
