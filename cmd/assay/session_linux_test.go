package main

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"
)

// A session set on one node works on another, even after the first has restarted.
func TestSessionOnEveryNode(t *testing.T) {
	notShort(t)
	f := newFleet(t, 2, site{flags: []string{"--mirror", "none"}})
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}

	client := &http.Client{Jar: jar}
	ask := func(m *member, sql string) string {
		t.Helper()
		resp, err := client.Post(m.url+"/v1/sql?format=csv", "application/sql", strings.NewReader(sql))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("%s: %d %s %v", sql, resp.StatusCode, text, err)
		}
		return string(text)
	}
	one, two := f.members[0], f.members[1]
	ask(one, "CREATE TABLE visits (id INT, ward TEXT, at DATETIME)")
	f.healthy() // a follower learns of the table a moment later
	ask(one, "SET @ward = 'north', time_zone = 'Asia/Kolkata'")
	ask(two, "SET @since = TIMESTAMP '2025-01-01 05:30:00'")
	ask(two, "PREPARE admit FROM 'INSERT INTO visits VALUES (?, @ward, @since)'")
	ask(one, "EXECUTE admit USING 1")
	ask(two, "EXECUTE admit USING 2")
	f.healthy() // both have seen both rows
	one.p.kill()
	one.start()
	f.healthy()
	const shown = "n,ward,zone,at\n2,north,Asia/Kolkata,2025-01-01T00:00:00Z\n"
	for _, m := range f.members {
		if got := ask(m, "SELECT COUNT(*) AS n, MAX(ward) AS ward, @@time_zone AS zone, MIN(at) AS at FROM visits "+
			"WHERE ward = @ward AND at = @since"); got != shown {
			t.Errorf("node %s: %s", m.id, got)
		}
	}

	if out := f.run("sql", "-o", "csv", "-c",
		"SET @a = 2; PREPARE p FROM SELECT @a * ?; EXECUTE p USING 21"); !strings.Contains(out, "42") {
		t.Errorf("the command line: %s", out)
	}
}
