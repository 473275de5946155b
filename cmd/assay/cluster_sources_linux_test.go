package main

import (
	"fmt"
	"strings"
	"testing"
)

// Stages run by source only once no node can be of release 0.3. They also serve writes, and outlast a node.
func TestClusterGroupsPatientsBySource(t *testing.T) {
	notShort(t)
	flags := []string{"--replicas", "3", "--compact", "off", "--mirror", "none"}
	f := newFleet(t, 3, site{release: level3Release().binary(t), flags: flags})
	c := &tenants{t: t, urls: strings.Split(f.urls(), ",")}
	c.sql(createMonthlyLabs)
	for i := range 12 {
		c.deliver(i/2, 1+i%2, 9000, i)
	}
	c.sql("UPDATE labs SET patient = NULL WHERE value = 16")

	const spread = "SET STATEMENT assay_disable = 'fusion' FOR "
	groups := func(key string) string {
		return "SELECT COUNT(*), SUM(n * m) FROM (SELECT COUNT(*) n, MEDIAN(value) m FROM labs GROUP BY " + key + ") x"
	}
	want := fmt.Sprint(c.sql(groups("CONCAT(_source, '/', patient)")).Rows)
	check := func(sql, want string, bySource bool) {
		t.Helper()
		plan, got := c.sql("EXPLAIN "+sql).body, fmt.Sprint(c.sql(spread+sql).Rows)
		if got != want || strings.Contains(plan, "each source on one node") != bySource {
			t.Errorf("%s gives %s, want %s\n%s", sql, got, want, plan)
		}
	}

	pairs := groups("_source, patient")
	wantPairs := fmt.Sprint(c.sql(pairs).Rows)
	for _, m := range f.members {
		m.bin = f.bin
		f.restart(m.id)
		f.healthy()
		check(pairs, wantPairs, false)
	}
	f.run("cluster", "upgrade")
	c.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")
	check(pairs, wantPairs, true)
	check(groups("_subject"), want, true)

	// The pieces of a large INSERT carry their plans.
	const join = " FROM labs a JOIN labs b ON a._subject = b._subject AND a.day < b.day"
	c.sql("CREATE TABLE changes (n BIGINT)", spread+"INSERT INTO changes SELECT b.value - a.value"+join)
	stored := c.sql("SELECT COUNT(*), SUM(n) FROM changes").Rows
	check("SELECT COUNT(*), SUM(b.value - a.value)"+join, fmt.Sprint(stored), true)

	f.members[2].p.kill()
	check(groups("_subject"), want, true)
}
