package server_test

import (
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
)

// row is the first row of a result as CSV.
func row(a response) string {
	_, rest, _ := strings.Cut(a.body, "\n")
	first, _, _ := strings.Cut(rest, "\n")
	return first
}

// A session continues through a cookie jar, as with curl -b jar -c jar.
func TestSessionCookie(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", numbers(5))
	r.http.Jar, _ = cookiejar.New(nil)
	for _, step := range []struct{ sql, want string }{
		{"SET @n = 3, time_zone = '+02:00'", ""},
		{"SELECT @n, @@time_zone, @none IS NULL", "3,+02:00,true"},
		{"PREPARE later FROM 'SELECT COUNT(*) FROM t WHERE n > ?'", ""},
		{"EXECUTE later USING @n", "2"},
		{"SELECT FROM_UNIXTIME(0) = '1970-01-01 02:00:00'", "true"},
		{"SET @n = @n + 1", ""},
		{"EXECUTE later USING @n", "1"},
	} {
		if a := r.send(t, "POST", "/v1/sql?format=csv", step.sql); a.status != 200 || row(a) != step.want {
			t.Errorf("%s: %d %s", step.sql, a.status, a.body)
		}
	}

	if a := r.send(t, "GET", "/v1/sql?format=csv&tz=UTC&q="+
		url.QueryEscape("SELECT FROM_UNIXTIME(0) = '1970-01-01', @n"), ""); row(a) != "true,4" {
		t.Errorf("with a zone of its own: %s", a.body)
	}
}

func TestSessionHeader(t *testing.T) {
	r := start(t, setup{})
	set := func(sql, token string) (response, string) {
		a := r.send(t, "POST", "/v1/sql?format=csv", sql, "Assay-Session", token)
		return a, a.header.Get("Assay-Session")
	}
	first, one := set("SET @a = 'one'", "")
	if got := first.header.Get("Set-Cookie"); got != "assay_session="+one+"; Path=/v1; HttpOnly; SameSite=Strict" {
		t.Errorf("the cookie is %q", got)
	}

	_, two := set("SET @a = 'two'", one)
	if a, again := set("SELECT @a", two); row(a) != "two" || again != "" || a.header.Get("Set-Cookie") != "" {
		t.Errorf("a statement that changes nothing: %s %v", a.body, a.header)
	}

	for _, c := range []struct{ header, want string }{{one, "one"}, {"", ""}} {
		if a := r.send(t, "POST", "/v1/sql?format=csv", "SELECT @a",
			"Assay-Session", c.header, "Cookie", "assay_session="+two); row(a) != c.want {
			t.Errorf("the header %q beside a cookie: %s", c.header, a.body)
		}
	}

	if a := r.send(t, "GET", "/v1/sql?q=SET+@a=5", "", "Sec-Fetch-Site", "cross-site"); a.status != 200 ||
		a.header.Get("Set-Cookie") != "" {
		t.Errorf("a page of another site gets %v", a.header)
	}
	if a := r.send(t, "POST", "/v1/sql?dry_run=1", "SET @a = 5"); a.status != 200 ||
		a.header.Get("Assay-Session") != "" {
		t.Errorf("a dry run gives %d %v", a.status, a.header)
	}
}

// An invalid session cookie fails one request and is then deleted.
func TestBrokenSession(t *testing.T) {
	r := start(t, setup{})
	if a := r.send(t, "GET", "/v1/sql?q=SELECT+1", "", "Assay-Session", "AQAB"); a.status != 400 ||
		a.code() != "bad-session" || a.header.Get("Set-Cookie") != "" {
		t.Errorf("a header: %d %s %v", a.status, a.body, a.header)
	}

	jar, _ := cookiejar.New(nil)
	home, _ := url.Parse(r.url + "/v1/sql")
	jar.SetCookies(home, []*http.Cookie{{Name: "assay_session", Value: "broken", Path: "/v1"}})
	r.http.Jar = jar
	if a := r.send(t, "GET", "/v1/sql?q=SELECT+1", ""); a.status != 400 || a.code() != "bad-session" {
		t.Errorf("a cookie: %d %s", a.status, a.body)
	}
	if a := r.send(t, "GET", "/v1/sql?q=SELECT+1", ""); a.status != 200 {
		t.Errorf("the next statement: %d %s", a.status, a.body)
	}
}

// A response is replayed only within the same session.
func TestIdempotencyKeyIsPerSession(t *testing.T) {
	r := start(t, setup{})
	token := func(sql string) string { return r.send(t, "POST", "/v1/sql", sql).header.Get("Assay-Session") }
	one, two := token("SET @a = 1"), token("SET @a = 2")
	for _, c := range []struct{ session, want, replayed string }{{one, "1", ""}, {two, "2", ""}, {one, "1", "true"}} {
		a := r.send(t, "POST", "/v1/sql?format=csv", "SELECT @a", "Assay-Session", c.session, "Idempotency-Key", "k")
		if row(a) != c.want || a.header.Get("Idempotency-Replayed") != c.replayed {
			t.Errorf("%s, replayed %q, want %s", a.body, a.header.Get("Idempotency-Replayed"), c.want)
		}
	}
}

// TestSessionInTheBackground: a query reads the session it was sent with, and cannot change it.
func TestSessionInTheBackground(t *testing.T) {
	r := start(t, setup{})
	session := r.send(t, "POST", "/v1/sql", "SET @a = 'x1'").header.Get("Assay-Session")
	for sql, want := range map[string]string{"SELECT @a AS a": "x1", "SET @a = 2": "detached-session"} {
		at := r.send(t, "POST", "/v1/queries", sql, "Assay-Session", session).header.Get("Location")
		var a response
		eventually(t, "the end of "+sql, func() bool {
			a = r.send(t, "GET", at, "")
			return strings.Contains(a.body, "ended_at")
		})
		if a := r.send(t, "GET", at+"/results?format=csv", ""); a.status == 200 && row(a) == want {
			continue
		}
		if !strings.Contains(a.body, want) {
			t.Errorf("%s: %s", sql, a.body)
		}
	}
}

// Under TLS the session cookie is marked Secure.
func TestSecureSession(t *testing.T) {
	r := start(t, setup{tls: serverTLS(t)})
	if a := r.send(t, "POST", "/v1/sql", "SET @a = 1"); !strings.Contains(a.header.Get("Set-Cookie"), "; Secure") {
		t.Errorf("%v", a.header)
	}
}
