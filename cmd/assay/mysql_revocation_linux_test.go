package main

import (
	"strings"
	"testing"
)

func (n *mysqlNode) testRevocation(t *testing.T) {
	n.admin(t, "CREATE USER rev IDENTIFIED BY '"+mysqlPassword+"' DEFAULT ROLE steward", "CREATE TABLE aside (n INT)")
	defer n.admin(t, "DROP TABLE aside", "DROP USER rev")
	c := n.connect(t, "rev", "allowAllFiles=true")

	load := "LOAD DATA LOCAL INFILE '" + localFile(t, "1\n") + "' INTO TABLE aside"
	c.affects(0, "SET ROLE NONE")
	c.fails("1146", load)
	c.affects(0, "SET ROLE ALL")
	c.affects(1, load)

	const large = "SELECT id, REPEAT('x', 1000) FROM labs, (SELECT 1 UNION SELECT 2) two"
	readAcross := func(change string) error {
		rows, err := c.QueryContext(t.Context(), large)
		noError(t, err)
		defer rows.Close()
		n.admin(t, change)
		for more := true; more; {
			more = rows.Next()
		}
		return rows.Err()
	}
	noError(t, readAcross("GRANT SELECT ON aside TO rev"))
	c = n.connect(t, "rev", "") // with buffers that have not grown
	if err := readAcross("REVOKE steward FROM rev"); err == nil || !strings.Contains(err.Error(), "incomplete") {
		t.Errorf("the download ended with %v", err)
	}
}
