package server_test

import (
	"strings"
	"testing"
)

// A web page in a local browser can neither read from nor write to a node without tokens.
func TestCrossSite(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", "n\n1\n")
	for _, header := range [][]string{
		{"Sec-Fetch-Site", "cross-site"},
		{"Sec-Fetch-Site", "same-site"},
		{"Origin", "https://evil.example"},
		{"Origin", "null"},
		{"Origin", "http://127.0.0.1:1"},
	} {
		if a := r.send(t, "POST", "/v1/sql", "DROP TABLE t",
			append(header, "Content-Type", "text/plain")...); a.status != 403 || a.code() != "other-site" {
			t.Errorf("%v: %d %s", header, a.status, a.body)
		}
	}

	for _, header := range [][]string{
		{}, {"Sec-Fetch-Site", "same-origin"}, {"Sec-Fetch-Site", "none"}, {"Origin", r.url},
	} {
		if a := r.send(t, "POST", "/v1/sql", "SELECT n FROM t", header...); a.status != 200 {
			t.Errorf("%v: %d %s", header, a.status, a.body)
		}
	}

	for host, let := range map[string]bool{
		"evil.example": false, "127.0.0.1.evil.example:8080": false, "localhost.evil.example.": false,
		"127.0.0.1": true, "localhost:8080": true, "LOCALHOST.": true, "[::1]:8080": true, "[::1]": true,
		"assay.localhost": true, "box": true,
	} {
		text := readUntilClosed(t,
			dial(t, r, "GET /v1/sql?q=SELECT+n+FROM+t HTTP/1.1\r\nConnection: close\r\nHost: "+host+"\r\n\r\n"))
		if strings.HasPrefix(text, "HTTP/1.1 200") != let || strings.Contains(text, `"other-site"`) == let {
			t.Errorf("Host %s: %s", host, text)
		}
	}
}

// With tokens the cross-site checks are off, since browsers never send a token on their own.
func TestCrossSiteWithTokens(t *testing.T) {
	r := start(t, setup{tokens: singleToken("0123456789abcdef")})
	if a := r.send(t, "POST", "/v1/sql", "SELECT 1", "Authorization", "Bearer 0123456789abcdef",
		"Origin", "https://console.example"); a.status != 200 {
		t.Errorf("%d %s", a.status, a.body)
	}
}
