package accounts

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Listing is a result of text columns.
type Listing struct {
	Columns []string
	Rows    [][]string
}

func newListing(columns ...string) *Listing { return &Listing{Columns: columns} }

func (l *Listing) add(row ...string) { l.Rows = append(l.Rows, row) }

// canReview checks that the principal may read the whole policy: administrators and auditors may.
func canReview(r *access.Rights) error {
	if r.Can(access.Audit) == nil {
		return nil
	}
	return r.Can(access.Administer)
}

func isSelf(r *access.Rights, name string) bool {
	u, ok := r.Policy().User(name)
	return name == "" || ok && u.ID == r.Principal().UserID
}

// Subject returns the rights of the user or role after FOR, if the caller may know them.
func Subject(caller *access.Rights, name string) (*access.Rights, error) {
	if _, isRole := caller.Policy().Role(name); isSelf(caller, name) || !isRole && !caller.Policy().HasUsers() {
		return caller, nil
	}
	if err := canReview(caller); err != nil {
		return nil, err
	}
	return caller.Policy().ForName(name)
}

// Show answers the forms of SHOW. tables are all of today's.
func Show(caller *access.Rights, n *sqlparse.ShowAccess, tables []*schema.Table) (*Listing, error) {
	if n.Topic == "GRANTS" {
		subject, err := Subject(caller, n.For)
		if err != nil {
			return nil, err
		}
		if subject == caller && !caller.Policy().HasUsers() {
			return anonymousGrants(caller.Principal().Name), nil
		}
		return showGrants(subject, tables, canReview(caller) == nil), nil
	}

	if err := canReview(caller); err != nil {
		return nil, err
	}
	switch n.Topic {
	case "USERS":
		return showUsers(caller.Policy()), nil
	case "ROLES":
		return showRoles(caller.Policy()), nil
	case "NETWORKS":
		return showNetworks(caller.Policy()), nil
	}
	return showPolicies(caller.Policy(), n.Table.Name), nil
}

func showUsers(p *access.Policy) *Listing {
	l := newListing("user", "roles", "attributes", "password", "locked", "limits")
	for _, u := range p.Users() {
		var attributes []string
		for _, name := range slices.Sorted(maps.Keys(u.Attributes)) {
			attributes = append(attributes, name+"="+strings.Join(u.Attributes[name], ","))
		}
		limits := limitsText(u.Limits)
		if !u.ValidUntil.IsZero() {
			limits = strings.TrimSpace(limits + " VALID UNTIL " + endText(u.ValidUntil))
		}
		l.add(u.Name, rolesText(u.Holdings), strings.Join(attributes, " "), yesOrNo(u.PasswordHash != ""),
			yesOrNo(u.Disabled), limits)
	}
	return l
}

func rolesText(h access.Holdings) string {
	roles := slices.Clone(h.Roles)
	for i, role := range roles {
		if end, ok := h.RolesUntil[role]; ok {
			roles[i] += " until " + endText(end)
		}
	}
	return strings.Join(roles, ", ")
}

func endText(end time.Time) string { return end.UTC().Format(time.DateTime) + " UTC" }

func showRoles(p *access.Policy) *Listing {
	l := newListing("role", "built_in", "members", "limits")
	for _, role := range p.Roles() {
		limits := limitsText(role.Limits)
		if role.RequireSSO {
			limits = strings.TrimSpace(limits + " REQUIRE SSO")
		}
		l.add(role.Name, yesOrNo(role.Builtin), strings.Join(p.Members(role), ", "), limits)
	}
	return l
}

func showNetworks(p *access.Policy) *Listing {
	l := newListing("network", "limits")
	for _, n := range p.NetworkLimits() {
		l.add(n.Network.String(), limitsText(n.Limits))
	}
	return l
}

func showPolicies(p *access.Policy, table string) *Listing {
	l := newListing("table", "kind", "name", "column", "applies_to", "rule")
	for _, rp := range p.RowPolicies() {
		kind := "row policy"
		if rp.Restrictive {
			kind = "restrictive row policy"
		}
		l.add(rp.Table.Name, kind, rp.Name, "", rp.String(), rp.Predicate())
	}
	for _, m := range p.Masks() {
		l.add(m.Table.Name, "mask", m.Name, m.Column.Name, m.Audience.String(), m.Masking.String())
	}
	if table != "" {
		l.Rows = slices.DeleteFunc(l.Rows, func(row []string) bool { return !strings.EqualFold(row[0], table) })
	}
	return l
}

func yesOrNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// limitsText returns limits as they are written after WITH.
func limitsText(l access.Limits) string {
	var parts, networks []string
	count := func(name string, n int64) {
		if n != 0 {
			parts = append(parts, fmt.Sprintf("%s %d", name, n))
		}
	}
	count("MAX_REQUESTS_PER_SECOND", l.RequestsPerSecond)
	count("MAX_CONCURRENT_QUERIES", l.ConcurrentQueries)
	count("MAX_ROWS_PER_HOUR", l.RowsPerHour)
	count("MAX_BYTES_PER_HOUR", l.BytesPerHour)
	count("MAX_SCAN_BYTES_PER_QUERY", l.ScanBytesPerQuery)
	count("MAX_SCAN_BYTES_PER_DAY", l.ScanBytesPerDay)
	count("MAX_SCAN_BYTES_PER_MONTH", l.ScanBytesPerMonth)
	if l.StrictWarnings {
		parts = append(parts, "STRICT_WARNINGS ON")
	}

	for _, n := range l.Networks {
		networks = append(networks, "'"+n.String()+"'")
	}
	if networks != nil {
		parts = append(parts, "NETWORKS ("+strings.Join(networks, ", ")+")")
	}
	return strings.Join(parts, " ")
}

// Grantable finds what has rights of its own: a table, or a view that is read with its owner's rights.
func Grantable(snap *catalog.Snapshot, name string) (*schema.Table, bool) {
	if v, ok := snap.View(name); ok && v.Definer {
		return v, true
	}
	return snap.Table(name)
}

// Explain answers EXPLAIN ACCESS. Only those who review the policy learn the names of hidden columns.
func Explain(caller, subject *access.Rights, t *schema.Table, today *catalog.Snapshot) *Listing {
	l := newListing("subject", "effect", "decided_by")
	view := guard.New(subject, today).Explain(t)
	for _, reason := range view.Reasons {
		if reason.Through != "" {
			reason.Subject += " (as " + reason.Through + ")"
		}
		l.add(reason.Subject, reason.Effect, reason.Rule)
	}

	var hidden []string
	for _, c := range t.Columns {
		if view.Hidden[c.ID] && !c.IsCarried() {
			hidden = append(hidden, "column "+c.Name)
		}
	}
	if hidden != nil && canReview(caller) != nil {
		hidden = []string{"other columns"}
	}
	for _, what := range hidden {
		l.add(what, "hidden", "no grant")
	}

	if view.Readable && !subject.TableAt(t, t, true).Readable {
		l.add("history", "denied", "REVOKE HISTORY")
	}
	if t.Private {
		l.add("table", "private", "grants on its whole database reach it only for its owner and administrators")
	}
	for _, g := range subject.GrantsOn(t) {
		if g.Right != access.Select {
			l.add(string(g.Right), "granted", fmt.Sprintf("GRANT %s TO %s", g.Grant, g.Grantee))
		}
	}
	return l
}
