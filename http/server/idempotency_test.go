package server_test

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"testing"
)

// The key of a running request is never evicted, so the request cannot run twice concurrently.
func TestKeysOfRunningRequests(t *testing.T) {
	r := start(t, setup{})
	conn := dial(t, r, "POST /v1/sql HTTP/1.1\r\nHost: x\r\nIdempotency-Key: slow\r\nContent-Length: 8\r\nExpect: "+
		"100-continue\r\n\r\n")
	in := bufio.NewReader(conn)
	if line, err := in.ReadString('\n'); !strings.Contains(line, " 100 ") {
		// the body is being read, so the key is in use
		t.Fatalf("%q, %v", line, err)
	}

	for i := range 1100 {
		r.send(t, "POST", "/v1/sql", "SELECT 1", "Idempotency-Key", fmt.Sprint(i))
	}

	if a := r.send(t, "POST", "/v1/sql", "SELECT 1", "Idempotency-Key", "slow"); a.status != 409 ||
		a.code() != "idempotency-key-running" {
		t.Errorf("%d %s", a.status, a.body)
	}
	if _, err := io.WriteString(conn, "SELECT 1"); err != nil {
		t.Fatal(err)
	}

	in.ReadString('\n') // the blank line after 100 Continue
	if line, err := in.ReadString('\n'); !strings.Contains(line, " 200 ") {
		t.Errorf("the first request: %q, %v", line, err)
	}
}
