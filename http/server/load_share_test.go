package server_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
)

func TestSlowUploadsLeaveSlotsToOthers(t *testing.T) {
	const slots = 4
	c := newConsortium(t, setup{})
	type answer struct {
		conn   net.Conn
		status string
	}
	answers, unsent := make(chan answer, slots+1), map[net.Conn]string{}
	for i := range slots + 1 {
		body := fmt.Sprintf("%sH1,p%d,1\n", labHeader, i)
		conn := dial(t, c.testServer, fmt.Sprintf("PUT /v1/tables/labs/load?source=H1&period=2025-0%d HTTP/1.1\r\n"+
			"Host: %s\r\nAuthorization: Bearer %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n",
			i+1, c.addr, c.tokens["h1"], len(body)))
		unsent[conn] = body
		go func() {
			status, err := bufio.NewReader(conn).ReadString('\n')
			answers <- answer{conn, fmt.Sprint(status, err)}
		}()
	}
	expect := func(status string) net.Conn {
		t.Helper()
		a := <-answers
		if !strings.HasPrefix(a.status, "HTTP/1.1 "+status) {
			t.Fatalf("got %q, want %s", a.status, status)
		}
		return a.conn
	}

	delete(unsent, expect("429")) // which proves that the other four are running or queued
	if running := c.srv.Loads().Running(); running != slots/2 {
		t.Errorf("H1 holds %d slots", running)
	}
	c.deliver("h2", "H2", "2025-01", "H2,a,1\n")

	for conn, body := range unsent {
		if _, err := io.WriteString(conn, body); err != nil {
			t.Fatal(err)
		}
	}
	for range slots {
		expect("201")
	}
}
