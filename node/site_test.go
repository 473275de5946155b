package node_test

import (
	"cmp"
	"context"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// site is a whole node as one user sees it.
type site struct {
	testing.TB
	node *node.Node
	ctx  context.Context

	acceptsDoubts bool

	close func() error // may be called again, which a member of a cluster does not allow
}

func openSite(tb testing.TB, flags map[string]string, adjust ...func(*node.Node)) site {
	all := map[string]string{"data": tb.TempDir(), "mirror": "none", "http": "127.0.0.1:0"}
	maps.Copy(all, flags)
	s := site{TB: tb, ctx: access.WithPrincipal(tb.Context(), access.Unrestricted("root"))}
	settings, err := config.Load(config.Source{Flags: all, Lookup: func(string) (string, bool) { return "", false }})
	s.must(err)

	s.node, err = node.OpenAdjusted(settings, adjust...)
	s.must(err)
	s.close = sync.OnceValue(s.node.Close)
	tb.Cleanup(func() { _ = s.close() })
	return s
}

// openQuietSite returns a node that does nothing in the background until settle is called.
func openQuietSite(tb testing.TB, flags map[string]string) site {
	s := openSite(tb, flags)
	s.node.StopBackground()
	return s
}

func openThreeSites(t *testing.T) []site { return openThreeSitesWith(t, nil) }

func openThreeSitesWith(t *testing.T, shared map[string]string) (sites []site) {
	dir, join := t.TempDir(), ""
	authority, _, err := certs.NewAuthority(dir)
	site{TB: t}.must(err)
	for _, id := range []string{"n1", "n2", "n3"} {
		site{TB: t}.must(authority.Add([]certs.Node{{ID: id}}))
		gossip := unusedAddress(t)
		flags := map[string]string{
			"node-id": id, "certs": filepath.Join(dir, id), "peer": unusedAddress(t), "gossip": gossip, "join": join,
		}
		maps.Copy(flags, shared)
		sites = append(sites, openSite(t, flags))
		join = cmp.Or(join, gossip)
	}
	return sites
}

func unusedAddress(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	site{TB: t}.must(err)
	defer l.Close()
	return l.Addr().String()
}

func (s site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s site) as(name string) site {
	user, _ := s.node.NewAccessStore().Policy().User(name)
	s.ctx = access.WithPrincipal(s.ctx, user.Principal())
	return s
}

// settle does what the background would: enough rounds for a few views on each other, or runs in a row.
func (s site) settle() {
	for range 8 {
		s.node.Scheduler().Tick(s.ctx)
		s.node.Scheduler().Wait()
	}
}

func (s site) eventually(what string, holds func() bool) {
	s.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.Fatalf("gave up waiting for %s", what)
		}
	}
}

// deliver loads a file so that it counts, however odd it is beside the earlier ones.
func (s site) deliver(table, source, period, csv string) *ingest.Receipt {
	s.Helper()
	r := s.offer(table, source, period, csv)
	if r.State != receipt.StateHeld {
		return r
	}
	r, err := s.node.Loader().Approve(s.ctx, r.DeliveryID, "steward", txn.Choices{})
	s.must(err)
	return r
}

// offer loads a file, which a finding may hold.
func (s site) offer(table, source, period, csv string) *ingest.Receipt {
	s.Helper()
	req := &ingest.Request{Table: table, Source: source, Period: period, Force: true, Body: strings.NewReader(csv)}
	if source != "" || period != "" {
		req.Mode = ingest.ModeReplace
	}
	r, err := s.node.Loader().Load(s.ctx, req)
	s.must(err)
	return r
}

// answer is a result whose rows are sorted and joined: "a,1 | b,2".
type answer struct {
	header, rows, warnings string
}

func (s site) try(req planner.Request) (a answer, _ error) {
	if s.acceptsDoubts {
		req.Accept = planner.AcceptAll
	}
	res, err := s.node.Engine().Query(s.ctx, &req)
	if err != nil {
		return a, err
	}
	defer res.Close()

	var rows []string
	b, err := res.Next(s.ctx)
	for ; b != nil; b, err = res.Next(s.ctx) {
		b = b.Compact()
		for i := range b.Len {
			var row []string
			for _, c := range b.Cols {
				row = append(row, c.Value(i).String())
			}
			rows = append(rows, strings.Join(row, ","))
		}
	}
	slices.Sort(rows)
	a.rows = strings.Join(rows, " | ")

	for _, f := range res.Fields {
		a.header += f.Name + " " + f.Type.String() + "; "
	}
	for _, w := range res.Warnings {
		a.warnings += w.Code + ": " + w.Message + "\n"
	}
	return a, err
}

// sql runs statements and returns the answer of the last.
func (s site) sql(statements ...string) (a answer) {
	s.Helper()
	for _, text := range statements {
		var err error
		if a, err = s.try(planner.Request{SQL: text}); err != nil {
			s.Fatalf("%s: %v", text, err)
		}
	}
	return a
}

// expect checks the rows, and that the warnings contain a text.
func (s site) expect(sql, rows, warning string) {
	s.Helper()
	if a := s.sql(sql); a.rows != rows || !strings.Contains(a.warnings, warning) {
		s.Errorf("%s\n got %q, %q\nwant %q, %q", sql, a.rows, a.warnings, rows, warning)
	}
}

func (s site) expectCode(err error, code string) {
	s.Helper()
	if e := errs.As(err); e == nil || e.Code != code {
		s.Errorf("got %v, want %s", err, code)
	}
}

func (s site) refuses(sql, code string) {
	s.Helper()
	_, err := s.try(planner.Request{SQL: sql})
	if e := errs.As(err); e == nil || e.Code != code {
		s.Errorf("%s: got %v, want %s", sql, err, code)
	}
}

const labColumns = "patient,test,value\n"

// withLabs adds a table with three slots.
func (s site) withLabs() site {
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value INT)")
	s.deliver("labs", "H1", "2025-01", labColumns+"P1,GLU,5\nP2,GLU,7\n")
	s.deliver("labs", "H2", "2025-01", labColumns+"P3,GLU,9\n")
	s.deliver("labs", "H1", "2025-02", labColumns+"P1,K,4\n")
	return s
}

func (s site) withUsers() site {
	s.sql("CREATE USER adam", "GRANT administrator TO adam", "CREATE USER stella", "GRANT steward TO stella",
		"CREATE USER sam", "GRANT steward TO sam", "CREATE USER ana", "GRANT analyst TO ana",
		"CREATE USER h1 ATTRIBUTE source = 'H1'", "GRANT hospital TO h1",
		"GRANT SELECT ON *.* TO analyst", "GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital")
	if t, ok := s.node.Catalog().Snapshot().Table("labs"); ok && !t.HasSubject() {
		s.sql("ALTER TABLE labs SET SUBJECT NONE")
	}
	return s
}
