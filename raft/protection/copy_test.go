package protection_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/schema"
)

// platform is a catalog with an opt-out list.
type platform struct {
	*testing.T
	*catalogtest.Log
	store *access.Store
}

func openPlatform(t *testing.T) platform {
	p := platform{T: t, Log: catalogtest.New()}
	p.store = access.NewStore(p.Log)
	if err := protection.Prepare(access.WithPrincipal(t.Context(), access.Unrestricted("token")), p.store); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p platform) commit(c catalog.Command) catalog.Result {
	p.Helper()
	res, err := p.Propose(p.Context(), c)
	if err != nil {
		p.Fatal(err)
	}
	return res
}

func (p platform) create(change func(*schema.Table)) *schema.Table {
	t := newLabs()
	change(t)
	return p.commit(&catalog.PutTable{Table: *t}).Table
}

// addRow commits a delivery of one row.
func (p platform) addRow(t *schema.Table, source string) {
	p.Helper()
	d := catalog.Delivery{
		ID: schema.NewID(), Table: t.ID, Source: source, Named: source != "", Append: true, RecordsIn: 1, Accepted: 1,
	}
	copy(d.SHA256[:], d.ID[:])
	segment := schema.Segment{ID: schema.NewID(), Table: t.ID, Delivery: d.ID, Rows: 1, Bytes: 1}
	p.commit(&catalog.CommitDelivery{
		Delivery: d, Expect: t.Version, Segments: []schema.Segment{segment}, StartedAt: time.Now().UnixMicro(),
	})
}

func TestUntracedCopyClosesAtAnyWish(t *testing.T) {
	for name, c := range map[string]struct {
		hashes        string // of the copy's subject
		before, after bool   // somebody opts out
		closes        bool
	}{
		"no wish":                          {},
		"a later opt-out":                  {hashes: `["study"]`, after: true, closes: true},
		"an opt-out that its maker obeyed": {hashes: `["study"]`, before: true},
		"an opt-out that its maker saw":    {before: true, closes: true},
	} {
		p := openPlatform(t)
		list, _ := p.Snapshot().OptOutList()
		if c.before {
			p.addRow(list, "")
		}
		copied := p.create(func(t *schema.Table) {
			t.Subject, t.Untraced, t.FromProtected = schema.Subject{Column: 1, Hashes: c.hashes}, true, true
		})
		p.addRow(copied, "")
		if c.after {
			p.addRow(list, "")
		}
		if err := protection.CheckOpen(p.Snapshot(), p.store.Policy(), copied, 0); (err != nil) != c.closes {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOriginOfEachKindOfTable(t *testing.T) {
	original := newLabs()
	original.ID, original.Name, original.Protected = 99, "results", true
	recorded := func(id uint32, name string) func(*schema.Table) {
		return func(t *schema.Table) {
			t.CopyOf, t.FromProtected, t.Recorded = "first", true, true
			t.AddOriginals(schema.Original{ID: 1000, Name: "first"}, schema.Original{ID: id, Name: name})
		}
	}

	for name, c := range map[string]struct {
		traits                      func(*schema.Table)
		hasRows, unknown, refusesH1 bool
	}{
		"a table about nobody":         {traits: func(*schema.Table) {}},
		"the second table of a join":   {traits: recorded(99, "renamed since"), hasRows: true},
		"a copy from before a rebuild": {traits: recorded(98, "results"), hasRows: true},
		"a copy of other tables":       {traits: recorded(98, "other")},
		"an earlier version's totals, or rows": {
			traits:  func(t *schema.Table) { t.CopyOf, t.FromProtected = "first", true },
			hasRows: true, unknown: true,
		},
		"an earlier version's copy with a subject": {
			traits: func(t *schema.Table) { t.CopyOf, t.Subject.Column = "results", 1 }, hasRows: true,
		},
		"an untraced copy": {
			traits:  func(t *schema.Table) { t.FromProtected, t.Untraced = true, true },
			hasRows: true, refusesH1: true,
		},
	} {
		p := openPlatform(t)
		table := p.create(c.traits)
		if got := protection.MayHaveRowsOf(table, original); got != c.hasRows {
			t.Errorf("%s: may have its rows: %t", name, got)
		}
		if got := protection.HasUnknownOrigin(p.Snapshot(), p.store.Policy(), table); got != c.unknown {
			t.Errorf("%s: its origin is unknown: %t", name, got)
		}
		err := protection.CheckTakesDeliveries(p.Snapshot(), p.store.Policy(), table, "H1")
		if errcode.Is(err, protection.CodeWouldClose) != c.refusesH1 {
			t.Errorf("%s: a hospital's first file: %v", name, err)
		}

		p.addRow(table, "H2") // as an earlier version has allowed
		if err := protection.CheckTakesDeliveries(p.Snapshot(), p.store.Policy(), table, "H1"); err != nil {
			t.Errorf("%s: a further file: %v", name, err)
		}
	}
}
