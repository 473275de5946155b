package audit

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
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
