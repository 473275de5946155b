package main

import "testing"

// A driver that writes its arguments into the text must learn that a backslash no longer escapes.
func TestMySQLDriverFollowsTheDialect(t *testing.T) {
	t.Parallel()
	c := startMySQL(t, 1, 1).connect(t, "root", "interpolateParams=true")
	c.text("SET dialect = 'athena'")
	c.text("SET sql_mode = @@sql_mode")
	c.text(`CREATE TEMPORARY TABLE notes (s TEXT, n INT DEFAULT 7)`)
	const value = `it's \d\`
	c.text(`INSERT INTO notes ("s") VALUES (?)`, value)
	if got := c.text(`SELECT "s", n / 2 FROM notes`); got != value+"\t3" {
		t.Errorf("got %q", got)
	}
}
