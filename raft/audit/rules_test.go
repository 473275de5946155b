package audit

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

func TestUnloggedRulesAreFound(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.mirror = nil
		l := c.open(Config{Node: "n1", Reconcile: true, IsLeader: func() bool { return true }})
		want := func(history ...string) {
			t.Helper()
			var got []string
			for _, e := range slices.Backward(c.entries(l, time.Time{})) {
				if e.Rule.Name == "user bo" {
					got = append(got, e.Action+" "+e.Rule.Before+">"+e.Rule.After)
				}
			}
			if !slices.Equal(got, history) {
				t.Fatalf("got %q, want %q", got, history)
			}
		}
		bo := func(body string) catalog.Record { return catalog.Record{Kind: accessKind, Name: "user/bo", Body: body} }

		c.put(bo(`{"password_hash":"secret"}`)) // as on a node of an earlier release
		time.Sleep(2 * reconcileEvery)
		_, err := l.Watched().Propose(t.Context(), &catalog.WriteRecords{Put: []catalog.Record{bo(`{"id":"2"}`)}})
		c.check(err)
		want(`rule found >{"has_password":true}`, `user changed {"has_password":true}>{"id":"2"}`)

		c.check(c.write(l, 400)) // those entries are discarded
		time.Sleep(5 * sealEvery)
		c.put(bo(""))
		want(`rule found >{"id":"2"}`, `rule found {"id":"2"}>`)
		if c.Snapshot().Level() != catalog.LevelUsers || len(c.verify(l).Problems) > 0 {
			t.Error("the level rose, or the chain is broken")
		}
	})
}

// An entry that the catalog refuses would stop the log for good.
func TestHugeEntriesAreClipped(t *testing.T) {
	text := ruleText(marshal(map[string]string{"using": strings.Repeat("<", 150_000)}))
	e := ruleKey{"row policy", "p"}.change(text, text)
	e.Reads = []Read{{Table: "t", Sources: slices.Repeat([]string{strings.Repeat("s", 100)}, 20_000)}}
	e.clip()
	if line, _ := e.encode(); len(line)*groupEntries > catalog.MaxCommandBytes || !slices.Contains(e.Sources(), More) {
		t.Errorf("the entry has %d bytes", len(line))
	}
}

func TestSizeOfReadsIsNeverUnderestimated(t *testing.T) {
	for c := range rune(0x2030) {
		text := strings.Repeat(string(c), 200)
		list := []string{text, "\xff", ""}
		reads := []Read{{Table: text, Columns: list, Masked: list, Sources: list, Study: text, SourceList: text}, {}}
		if size, bound := len(marshal(reads)), maxEncodedBytes(reads); size > bound {
			t.Fatalf("%q takes %d bytes, and at most %d were expected", c, size, bound)
		}
	}
}

func TestOnlyChangedRulesAreComparedAgain(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		l := c.open(Config{Node: "n1", Reconcile: true}) // it is no leader, so only this test reconciles
		expect := func(change string, isReconciled bool) {
			t.Helper()
			if got := l.isStillReconciled(c.Snapshot()); got != isReconciled {
				t.Errorf("after %s, the rules count as reconciled: %t", change, got)
			}
			c.check(l.reconcile(t.Context())) // it logs what is missing
			c.check(l.reconcile(t.Context()))
		}
		putTable := func(name string, traits schema.Traits) {
			table := schema.Table{Name: name, Columns: []schema.Column{{Name: "n", Type: schema.TypeInt64}}}
			table.Codec, table.Traits = "zstd", traits
			_, err := c.Propose(t.Context(), &catalog.PutTable{Table: table})
			c.check(err)
		}

		expect("a start", false)
		putTable("plain", schema.Traits{})
		expect("a table without rules", true)
		putTable("secret", schema.Traits{Private: true})
		expect("a private table", false)
		c.put(catalog.Record{Kind: accessKind, Name: "user/bo", Body: `{"id":"2"}`})
		expect("a new user", false)
		expect("nothing", true)
	})
}
