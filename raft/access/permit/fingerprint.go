package permit

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// Basis says on which rights a stored result rests. The zero value rests on none.
type Basis struct {
	Tables []uint32 `json:"read_tables,omitempty"` // IDs, including those of granted views and what they read
	Past   bool     `json:"read_past,omitempty"`   // it has read an earlier version
	System bool     `json:"read_system,omitempty"` // it describes the catalog, which any right can affect
	Digest string   `json:"rights,omitempty"`      // set by [Caller.Seal]

	Study access.StudyRef `json:"read_study,omitempty"` // in which the statement ran
}

// Seal returns the basis with the digest of the caller's rights, which is empty for a caller who is not a user.
func (c Caller) Seal(b Basis) Basis {
	p := c.Principal()
	if b.Digest = ""; p.UserID == "" {
		return b
	}
	p.Scope, p.ActiveRoles = access.Scope{}, nil // a wider credential of the same user may fetch the result
	p.Study = b.Study
	user := New(c.Policy().For(p), c.snap)

	var tables []*schema.Table
	for _, id := range b.Tables {
		if t, ok := c.snap.LastDefinition(id); ok {
			tables = append(tables, t)
		}
	}

	sum := sha256.New()
	fmt.Fprintln(sum, user.Active())
	for _, reader := range user.withViewOwners(tables) {
		for _, t := range tables {
			fmt.Fprintln(sum, t.ID, describeView(reader, t, b.Past))
		}
	}
	if version := user.optOutsBehind(tables); version != 0 {
		fmt.Fprintln(sum, version)
	}
	if b.System {
		fmt.Fprintln(sum, user.Fingerprint())
	}
	b.Digest = fmt.Sprintf("%x", sum.Sum(nil))
	return b
}

// optOutsBehind returns the version of the opt-out list if it has shaped a result from these tables, or 0.
func (c Caller) optOutsBehind(tables []*schema.Table) uint64 {
	list, ok := c.snap.OptOutList()
	obeys := func(t *schema.Table) bool { return t.Definer || t.ObeysOptOuts() && !c.Rights.Table(t).Whole() }
	if !ok || !slices.ContainsFunc(tables, (*schema.Table).ObeysOptOuts) || !slices.ContainsFunc(tables, obeys) {
		return 0
	}
	return c.snap.RowsVersion(list.ID)
}

// Upholds reports whether the caller's rights on a basis are those with which it was sealed.
func (c Caller) Upholds(b Basis) bool { return b.Digest == "" || c.Seal(b).Digest == b.Digest }

// Fingerprint changes whenever a user's rights on anything do. It is for stored responses whose [Basis] is unknown, and
// is empty for a caller who is not a user.
func (c Caller) Fingerprint() string {
	if c.Principal().UserID == "" {
		return ""
	}

	sum, tables := sha256.New(), slices.Concat(c.snap.Tables(), c.snap.Views())
	for _, reader := range c.withViewOwners(tables) {
		fmt.Fprintln(sum, reader.Active(), reader.Grants(nil), describeRights(reader, plainTable("")))

		// Only the tables with rules of their own count. A request that creates one must find its response again.
		for _, t := range tables {
			usual := plainTable(t.Database)
			if rights := describeRights(reader, t); rights != describeRights(reader, usual) {
				fmt.Fprintln(sum, t.ID, rights)
			}
		}
		for _, revoked := range reader.Revocations() {
			fmt.Fprintln(sum, revoked.Grant)
		}
	}
	if version := c.optOutsBehind(tables); version != 0 && c.Can(access.Manage) != nil {
		fmt.Fprintln(sum, version)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// plainTable returns a table that no rule names.
func plainTable(database string) *schema.Table {
	return &schema.Table{Columns: []schema.Column{{ID: 1}}, Traits: schema.Traits{Database: database}}
}

// withViewOwners returns the caller's rights, then those of the owners of the granted views that it reaches.
func (c Caller) withViewOwners(tables []*schema.Table) []*access.Rights {
	readers, known := []*access.Rights{c.Rights}, map[string]bool{"": true, c.Principal().UserID: true}
	for i := 0; i < len(readers); i++ {
		for _, v := range tables {
			owner := access.OwnerPrincipal("", v.Owner)
			owner.Saved, owner.Study = true, c.Policy().StudyOfObject(v)
			if key := v.Owner + string(owner.Study); v.Definer && !known[key] && readers[i].SeesTable(v) {
				known[key] = true
				readers = append(readers, c.Policy().For(owner))
			}
		}
	}
	return readers
}

// describeRights returns a text that is equal for equal rights on a table.
func describeRights(r *access.Rights, t *schema.Table) string {
	var grants []string
	for _, g := range r.GrantsOn(t) {
		grants = append(grants, string(g.Right)+g.SourceClause())
		if user, ok := r.Policy().UserByID(r.Principal().UserID); ok && g.OwnSources {
			grants = append(grants, user.Attributes[access.SourceAttribute]...)
		}
	}
	return fmt.Sprintf("%q %s %s", grants, describeView(r, t, false), describeView(r, t, true))
}

// describeView returns a text that is equal if the same cells are visible, whichever roles and rules show them.
func describeView(r *access.Rights, t *schema.Table, past bool) string {
	var parts []string
	for _, p := range r.TableAt(t, t, past).Parts {
		var granted []uint32 // unlike the hidden columns, these stay the same when a load adds one
		for _, column := range slices.Concat(t.Columns, schema.VirtualColumns()) {
			if len(p.Hidden) > 0 && !p.Hidden[column.ID] {
				granted = append(granted, column.ID)
			}
		}
		parts = append(parts, fmt.Sprintf("%q %t %q %q %v %v",
			p.Sources, p.Filtered, describeRules(p.AnyOf), describeRules(p.AllOf), granted, p.Masks))
	}
	slices.Sort(parts)
	return strings.Join(parts, ";")
}

func describeRules(rules []access.RowRule) (texts []string) {
	for _, rule := range rules {
		texts = append(texts, fmt.Sprintf("%q %q", rule.Policy.Predicate(), rule.Attributes))
		for _, m := range rule.Matches {
			texts = append(texts, fmt.Sprintf("%q", m.Values))
		}
	}
	return texts
}
