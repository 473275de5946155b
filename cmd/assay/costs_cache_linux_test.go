package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/testtier"
)

func TestCacheGivesEqualAnswers(t *testing.T) {
	t.Run("one node", func(t *testing.T) { askWhileChanging(t, tenantsOfNode(t), 1, max(testtier.Scaled(42), 14)) })
	t.Run("three nodes", func(t *testing.T) {
		notShort(t)
		c, _ := tenantsOfCluster(t)
		askWhileChanging(t, c, 2, 14)
	})
}

func askWhileChanging(t *testing.T, c *tenants, seed uint64, steps int) {
	c.addUsers("ada DEFAULT ROLE steward WITH MAX_SCAN_BYTES_PER_QUERY '1GB'", "bob DEFAULT ROLE analyst",
		"h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'", "guest")
	c.sql(createMonthlyLabs, "CREATE TABLE consent (patient TEXT)", "CREATE TABLE other (n INT)",
		"INSERT INTO consent VALUES ('P1'), ('P2'), ('P3')", "CREATE VIEW high AS SELECT * FROM labs",
		"CREATE SQL SECURITY DEFINER VIEW total AS SELECT SUM(value) AS n FROM high", "GRANT SELECT ON total TO guest",
		"CREATE ROW POLICY listed ON labs TO bob USING (patient IN (SELECT patient FROM consent))")
	for i := range 4 {
		c.deliver(1+i%2, 1+i/2, 30, i)
	}

	const (
		january = "SELECT _source, _period, SUM(value) FROM labs WHERE day < '2025-02-01' GROUP BY 1, 2 ORDER BY 1, 2"
		top     = "SELECT * FROM high ORDER BY value DESC, patient, day LIMIT 20"
	)
	questions := [][2]string{
		{"ada", january},
		{"bob", january},
		{"h1", january},
		{"ada", top},
		{"bob", top},
		{"h1", top},
		{"guest", "SELECT * FROM total"},
		{"ada", "SELECT COUNT(*) FROM labs"},
		{"ada", "SELECT AVG(value) FROM labs WHERE _source = 'H2' AND patient IN ('P4', 'P5')"},
		{"ada", "SELECT patient, SUM(value) FROM labs JOIN consent USING (patient) GROUP BY 1 ORDER BY 1"},
		{"ada", "WITH RECURSIVE r (m, n) AS (SELECT 1, 0 UNION SELECT m + 1, value % 9 FROM r JOIN labs " +
			"ON MONTH(day) = m AND patient = 'P1') SELECT * FROM r ORDER BY 1, 2"},
	}

	rng := rand.New(rand.NewPCG(seed, 0))
	changes := randomChanges(c, rng)
	for step := range steps {
		if step%len(changes) == 0 {
			rng.Shuffle(len(changes), func(i, j int) { changes[i], changes[j] = changes[j], changes[i] })
		}
		for i, q := range questions {
			cached := c.send(i%len(c.urls), q[0], "POST /v1/sql", q[1])
			fresh := c.send(rng.IntN(len(c.urls)), q[0], "POST /v1/sql?cache=bypass", q[1])
			answer := func(r costReply) string {
				return fmt.Sprintf("%d %s %s %v %s", r.status, r.Code, r.Columns, r.Rows, r.Warnings)
			}
			if answer(cached) != answer(fresh) || fresh.overran() || fresh.status != 200 && q[0] != "guest" {
				t.Fatalf("step %d, %v, %v:\n%s\nbut without the cache\n%s",
					step, q, fresh.header, cached.body, fresh.body)
			}
		}
		changes[step%len(changes)]()
	}

	for node := range c.urls {
		c.send(node, "root", "POST /v1/sql", "SELECT * FROM assay.usage") // the node reports its counts first
	}
	hits := c.sql("SELECT user_name, SUM(cache_hits) AS n FROM assay.usage GROUP BY 1 HAVING n > 0 ORDER BY 1").Rows
	if t.Log("hits:", hits); len(hits) < 3 { // guest has the grant only half of the time
		t.Error("some users never met the cache")
	}
}

// randomChanges returns one function for each kind of change.
func randomChanges(c *tenants, rng *rand.Rand) []func() {
	withNumber := func(format string) func() { return func() { c.sql(fmt.Sprintf(format, rng.IntN(10))) } }
	inTurns := func(a, b string) func() {
		return func() {
			c.sql(a)
			a, b = b, a
		}
	}
	deliver := func() { c.deliver(1+rng.IntN(3), 1+rng.IntN(3), 30, rng.IntN(1e6)) }
	revert := func() {
		live := c.sql("SELECT delivery_id FROM assay.deliveries WHERE table_name = 'labs' AND state = 'live' " +
			"AND change_id IS NULL ORDER BY source, period").Rows
		if len(live) > 0 {
			c.change(fmt.Sprint("POST /v1/deliveries/", live[rng.IntN(len(live))][0], "/revert"), "")
		}
	}
	compact := func() {
		job := "GET " + c.change("POST /v1/tables/labs/compact", "").header.Get("Location")
		for slices.Contains([]string{"QUEUED", "RUNNING"}, strings.ToUpper(c.change(job, "").State)) {
			time.Sleep(10 * time.Millisecond)
		}
	}

	return []func(){
		deliver, deliver, revert, compact,
		withNumber("INSERT INTO other VALUES (%d)"),
		withNumber("UPDATE labs SET value = value + 1 WHERE patient = 'P%d' AND _source = 'H2'"),
		withNumber("DELETE FROM labs WHERE patient = 'P1%d' AND _source = 'H1'"),
		withNumber("INSERT INTO consent VALUES ('P%d')"),
		withNumber("DELETE FROM consent WHERE patient = 'P%d'"),
		withNumber("CREATE OR REPLACE VIEW high AS SELECT patient, day, value FROM labs WHERE value > %d0"),
		inTurns("CREATE ROW POLICY more ON labs TO bob USING (_source = 'H2')", "DROP ROW POLICY more ON labs"),
		inTurns("CREATE MASK ON labs (day) TO bob USING YEAR", "DROP MASK ON labs (day)"),
		inTurns("REVOKE SELECT ON total FROM guest", "GRANT SELECT ON total TO guest"),
		inTurns("ALTER USER h1 ATTRIBUTE source = 'H2'", "ALTER USER h1 ATTRIBUTE source = 'H1'"),
	}
}

// BenchmarkCacheHit sets a hit beside SELECT 1, over HTTP. Once there are users, a hit waits for its audit entry, which
// SELECT 1 does not need. SELECT 1 FROM labs LIMIT 0 does.
func BenchmarkCacheHit(b *testing.B) {
	c := tenantsOfNode(b)
	c.sql(createMonthlyLabs)
	for i := range 24 {
		c.deliver(i/12, 1+i%12, 10_000, i)
	}

	const sql = "SELECT _source, COUNT(DISTINCT patient), AVG(value) FROM labs WHERE day >= '2025-03-01' GROUP BY 1"
	measure := func(b *testing.B) {
		server, err := client.New(c.urls[0], c.tokens["root"])
		if err != nil {
			b.Fatal(err)
		}
		defer server.Close()
		timed := func(sql, cache, want string) float64 {
			began := time.Now()
			s, err := server.Run(b.Context(), client.Statement{SQL: sql, Format: "csv", Cache: cache}, io.Discard)
			if err != nil || s.Cache != want || s.BytesScanned != "0" {
				b.Fatal(s, err)
			}
			return time.Since(began).Seconds()
		}

		c.sql(sql)
		var bare, audited []float64
		for b.Loop() { // in turns, so that background noise affects all
			one := timed("SELECT 1", "bypass", "bypass")
			hit := timed(sql, "use", "hit")
			bare = append(bare, hit/one)
			audited = append(audited, hit/timed("SELECT 1 FROM labs LIMIT 0", "bypass", "bypass"))
		}
		b.ReportMetric(0, "ns/op")
		for unit, ratios := range map[string][]float64{"hit/select-1": bare, "hit/select-1-from-table": audited} {
			slices.Sort(ratios)
			b.ReportMetric(ratios[len(ratios)/2], unit)
		}
	}
	b.Run("open", measure)
	c.addUsers()
	b.Run("users", measure)
}
