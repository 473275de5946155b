package main

import (
	"bytes"
	"crypto/sha1"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"
)

// wireConn speaks the protocol itself, for what Go's driver hides or never sends.
type wireConn struct {
	net.Conn
	t *testing.T
}

// dialWire signs in as ada and returns the server's answer.
func (n *mysqlNode) dialWire(t *testing.T, extraCapabilities byte) (*wireConn, []byte) {
	socket, err := net.Dial("tcp", n.address)
	noError(t, err)
	t.Cleanup(func() { socket.Close() })
	socket.SetDeadline(time.Now().Add(time.Minute))
	c := &wireConn{socket, t}

	_, greeting, _ := bytes.Cut(c.read(), []byte{0})
	nonce := slices.Concat(greeting[4:12], greeting[31:43])
	proof := sha1.Sum([]byte(n.tokenFor(t, "ada").Token))
	twice := sha1.Sum(proof[:])
	for i, b := range sha1.Sum(append(nonce, twice[:]...)) {
		proof[i] ^= b
	}
	const protocol41, secureConnection, utf8mb4Bin = 0x02, 0x80, 46
	head := []byte{extraCapabilities, protocol41 | secureConnection, 0, 0, 0, 0, 0, 0, utf8mb4Bin}
	c.write(1, slices.Concat(head, make([]byte, 23), []byte("ada\x00\x14"), proof[:]))
	return c, c.read()
}

func (c *wireConn) write(sequence byte, p []byte) {
	_, err := c.Write(append([]byte{byte(len(p)), byte(len(p) >> 8), 0, sequence}, p...))
	noError(c.t, err)
}

func (c *wireConn) read() []byte {
	head := make([]byte, 4)
	_, err := io.ReadFull(c, head)
	noError(c.t, err)
	p := make([]byte, int(head[0])|int(head[1])<<8)
	_, err = io.ReadFull(c, p)
	noError(c.t, err)
	return p
}

func (c *wireConn) command(text string) []byte {
	c.write(0, []byte(text))
	return c.read()
}

// columns runs a query, and returns schema, table, original table, name and original name of each column, and their
// collations.
func (c *wireConn) columns(query string) (names string, collations []int) {
	count := c.command("\x03" + query)
	if count[0] == 0xff {
		c.t.Fatalf("%s: %s", query, count[3:])
	}
	var columns []string
	for range count[0] {
		p := c.read()
		var parts []string
		for range 6 {
			parts, p = append(parts, string(p[1:1+p[0]])), p[1+p[0]:]
		}
		columns, collations = append(columns, strings.Join(parts[1:], ".")), append(collations, int(p[1]))
	}
	for ends := 0; ends < 2; {
		if c.read()[0] == 0xfe {
			ends++
		}
	}
	return strings.Join(columns, " "), collations
}

func (n *mysqlNode) testWire(t *testing.T) {
	const compress = 0x20
	if _, answer := n.dialWire(t, compress); answer[0] != 0xff || !bytes.Contains(answer, []byte("compress")) {
		t.Errorf("a client that insists on compression gets %q", answer)
	}

	c, _ := n.dialWire(t, 0)
	c.command("\x03CREATE TEMPORARY TABLE mine (id INT)")
	for query, want := range map[string]string{
		"SELECT a.ID, b.note AS n, a.id + 1 AS x FROM labs a JOIN labs b USING (id) LIMIT 1": "" +
			"assay.a.labs.ID.id assay.b.labs.n.note ...x.x",
		"SELECT note, COUNT(*) AS n FROM labs GROUP BY 1":  "assay.labs.labs.note.note ...n.n",
		"SELECT * FROM mine, (SELECT 1 AS one) d":          "assay.mine.mine.id.id .d..one.one",
		"SELECT id FROM mine UNION SELECT id FROM mine":    "...id.id",
		"SELECT (SELECT MAX(id) FROM labs) AS m FROM mine": "...m.m",
	} {
		for range 2 { // the second answer may come from the cache
			if got, _ := c.columns(query); got != want {
				t.Errorf("%s:\n got %s\nwant %s", query, got, want)
			}
		}
	}

	ada := n.connect(t, "ada", "")
	for _, charset := range []string{"utf8mb4", "latin1"} {
		c.command("\x03SET NAMES " + charset)
		_, collations := c.columns("SELECT * FROM labs LIMIT 1")
		for _, id := range collations {
			name := ada.text(fmt.Sprint("SELECT collation_name FROM information_schema.collations "+
				"JOIN information_schema.character_sets USING (character_set_name) WHERE id = ", id))
			if row := ada.text(fmt.Sprint("SHOW COLLATION WHERE Id = ", id)); name == "" || !strings.HasPrefix(row, name) {
				t.Errorf("collation %d is %q in information_schema and %q in SHOW COLLATION", id, name, row)
			}
		}
	}

	const resetConnection = "\x1f"
	c.command(resetConnection)
	if answer := c.command("\x03SELECT * FROM mine"); !bytes.Contains(answer, []byte("doesn't exist")) {
		t.Errorf("after a reset: %q", answer)
	}
}
