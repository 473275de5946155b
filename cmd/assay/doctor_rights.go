package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// checkUpgrade lists what the upgrade will do to the rights on each table. It is empty once any node is upgraded, since
// the status then names the closed tables.
func checkUpgrade(ctx context.Context, c *client.Client) (all []finding) {
	var status admin.Cluster
	isUpgraded := func(n admin.Node) bool { return n.Report != nil && n.MaxLevel.Covers(catalog.MaxLevel) }
	err := c.Call(ctx, http.MethodGet, "/v1/cluster", nil, &status)
	if err != nil || slices.ContainsFunc(status.Members, isUpgraded) {
		return nil
	}

	old, err := readOldRights(ctx, c)
	if err != nil {
		return []finding{skipped("upgrade", "only an administrator can see which tables it will close: %s", err)}
	}
	for _, t := range old.tables {
		all = append(all, old.findings(t)...)
	}
	return all
}

// oldRights is what a cluster of release 0.6 tells about the rights on its tables.
type oldRights struct {
	hasUsers     bool
	tables       []api.Table
	roles        []api.Role
	policies     []api.RowPolicy
	publications []api.Publication
	views        []api.View
	delivered    []string // the tables with hospitals' files
}

func readOldRights(ctx context.Context, c *client.Client) (o oldRights, err error) {
	users, err := client.List[api.User](ctx, c, "/v1/users")
	o.hasUsers = len(users) > 0
	if err == nil {
		o.tables, err = client.List[api.Table](ctx, c, "/v1/tables")
	}
	if err == nil {
		o.roles, err = client.List[api.Role](ctx, c, "/v1/roles")
	}
	if err == nil {
		o.policies, err = client.List[api.RowPolicy](ctx, c, "/v1/policies")
	}
	if err == nil {
		o.publications, err = client.ListWhere[api.Publication](ctx, c, "/v1/publications", url.Values{"cost": {"0"}})
	}
	if err == nil {
		o.delivered, err = firstColumn(ctx, c, "SELECT DISTINCT table_name FROM assay.deliveries WHERE source <> ''")
	}
	if err == nil {
		o.views, err = client.List[api.View](ctx, c, "/v1/views")
	}
	return o, err
}

// definitionOf returns as much of a table's definition as decides who may read it.
func definitionOf(v api.Table) *schema.Table {
	t := &schema.Table{ID: v.ID, Name: v.Name}
	t.Database, t.Private, t.Untraced = v.Database, v.Private, v.Untraced
	t.Summary, t.Release, t.OptOutList = v.Materialized, v.Release, v.OptOutList
	t.Reference, t.Protected = v.Reference != nil && *v.Reference, v.Protected != nil && *v.Protected
	for i, c := range v.Columns {
		t.Columns = append(t.Columns, schema.Column{ID: uint32(i + 1), Name: c.Name, Type: c.Type})
	}
	if v.Subject != nil {
		t.Subject = schema.Subject{Column: uint32(t.Column(v.Subject.Column) + 1)}.WithHashLabels(v.Subject.Hashes...)
	}
	return t
}

// holds reports whether a built-in role has a right on a table without a grant.
func (o oldRights) holds(role string, right access.Right, t *schema.Table) bool {
	isRevoked := func(r api.Role) bool {
		return r.Name == role && slices.ContainsFunc(r.Revoked, func(g api.Grant) bool {
			return g.Right == string(right) && strings.EqualFold(g.Table, t.Name)
		})
	}
	return o.hasUsers && access.ReachesImplicitly(role, t) && !slices.ContainsFunc(o.roles, isRevoked)
}

func (o oldRights) facts(v api.Table) protection.Facts {
	f := protection.Facts{Table: definitionOf(v), IsEmpty: v.Rows == 0}
	f.HasDeliveries = slices.Contains(o.delivered, v.Name) && !v.Materialized

	f.ShowsPatients = o.awaitedInput(v) != nil

	for _, p := range o.policies {
		if strings.EqualFold(p.Table, v.Name) || !readsTable(p.Using, f.Table) {
			continue
		}
		f.IsList = true
		f.ShowsPatients = f.ShowsPatients || slices.ContainsFunc(o.tables, func(ruled api.Table) bool {
			return ruled.Name == p.Table && ruled.Subject != nil && strings.Contains(p.Using, ruled.Subject.Column)
		})
	}
	return f
}

// readsTable reports whether some SQL names a table as one that it reads.
func readsTable(sql string, t *schema.Table) bool {
	const before = `(?i)\b(FROM|JOIN|TABLE)\s+(\W?\w+\W?\.)?\W?`
	return regexp.MustCompile(before + regexp.QuoteMeta(t.LocalName()) + `(\W|$)`).MatchString(sql)
}

// awaitedInput returns a table that a materialized view names and that will await its subject, or nil.
func (o oldRights) awaitedInput(v api.Table) *schema.Table {
	at := slices.IndexFunc(o.views, func(view api.View) bool { return view.Name == v.Name })
	if at < 0 {
		return nil
	}
	for _, other := range o.tables {
		if t := definitionOf(other); access.AwaitsSubject(t) && readsTable(o.views[at].SQL, t) {
			return t
		}
	}
	return nil
}

func (o oldRights) findings(v api.Table) (all []finding) {
	if strings.HasPrefix(v.Database, access.StudyPrefix) || v.OptOutList {
		return nil
	}
	f := o.facts(v)
	t := f.Table
	if t.LacksProtection() {
		all = append(all, todo("upgrade", "give MANAGE to whoever must read its identifiers in clear",
			"table %s has a subject, so it will be protected: its readers get pseudonyms, and opt-outs apply", t.Name))
	}

	isPublished := slices.ContainsFunc(o.publications, func(p api.Publication) bool {
		return p.Table == t.Name && p.Published && !p.InClear
	})
	analystsRead, hospitalsLoad := o.holds(access.Analyst, access.Select, t), o.holds(access.Hospital, access.Load, t)
	closed := protection.Closed{
		Table:     t,
		Awaited:   o.awaitedInput(v),
		Analysts:  analystsRead && f.Closes(),
		Hospitals: hospitalsLoad && !f.TakesFiles() && f.HasDeliveries,
		Engines:   isPublished && (o.hasUsers && f.Closes() || t.LacksProtection()),
	}
	if losers := closed.Losers(); losers != "" {
		all = append(all, todo("upgrade", "afterwards, "+closed.Remedy(), "table %s will close to %s", t.Name, losers))
	}

	if analystsRead && !closed.Analysts {
		all = append(all, passed("upgrade", "analysts will get a grant for table %s", t.Name))
	}
	switch {
	case hospitalsLoad && f.TakesFiles():
		all = append(all, passed("upgrade", "hospitals will get a grant for their own rows of table %s", t.Name))
	case hospitalsLoad && !f.HasDeliveries && !v.Materialized:
		all = append(all, passed("upgrade", "hospitals have sent nothing to table %s, and will need a grant", t.Name))
	}
	return all
}

// checkGrants lists the grants that open names, dates of birth or free text. Only an administrator gets the list.
func checkGrants(ctx context.Context, c *client.Client) (all []finding) {
	grants, err := client.List[api.Grant](ctx, c, "/v1/grants")
	if err != nil {
		return nil
	}
	tables, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil {
		return []finding{skipped("grants", "%s", err)}
	}

	for _, g := range grants {
		at := slices.IndexFunc(tables, func(t api.Table) bool { return t.Name == g.Table })
		isStudy := strings.HasPrefix(g.Grantee, access.StudyPrefix) // a steward has approved each of its columns
		if g.Right != string(access.Select) || g.OwnSources || at < 0 || isStudy {
			continue
		}
		open, err := openColumns(ctx, c, g, tables[at])
		if err != nil {
			return append(all, skipped("grants", "%s", err))
		}
		if open = slices.DeleteFunc(open, isImpersonal(tables[at])); len(open) > 0 {
			all = append(all, todo("grants", "unless that is meant, revoke it and grant it again without columns",
				"%s reads %s of table %s, which may identify a patient", g.Grantee, strings.Join(open, ", "), g.Table))
		}
	}
	if len(all) == 0 {
		return []finding{passed("grants", "none opens a column that is called like a name, a birth date or a comment")}
	}
	return all
}

// openColumns lists what a grant shows unmasked of a table about patients.
func openColumns(ctx context.Context, c *client.Client, g api.Grant, t api.Table) (names []string, _ error) {
	if t.Subject == nil && !t.NoSubject && access.AwaitsSubject(definitionOf(t)) { // Exposure does not know it
		for _, column := range t.Columns {
			if len(g.Columns) == 0 || slices.Contains(g.Columns, column.Name) {
				names = append(names, column.Name)
			}
		}
		return names, nil
	}

	// Whoever keeps a protected table reads it in clear anyway.
	lists, err := firstColumn(ctx, c, fmt.Sprintf("SELECT DISTINCT column_names FROM assay.exposure "+
		"WHERE grantee = %s AND object = %s AND way IN ('grant', 'copy', 'summary') AND (opt_outs <> 'no' OR %t)",
		schema.QuoteText(g.Grantee), schema.QuoteText(g.Table), t.Protected == nil))
	names = strings.Split(strings.Join(lists, ", "), ", ")
	return slices.Compact(slices.Sorted(slices.Values(names))), err
}

// isImpersonal returns a test for the names of a table's columns. A masked one is listed with its mask, and passes.
func isImpersonal(t api.Table) func(name string) bool {
	def := definitionOf(t)
	return func(name string) bool {
		at := def.Column(name)
		if at < 0 || def.IsCompanion(def.Columns[at]) || def.Columns[at].ID == def.Subject.Column {
			return true
		}
		heading := word.Parse(name)
		isFreeText := heading.HasAny(word.Comment) || heading.HasAny(word.Label) && !heading.HasAny(word.Test|word.Code)
		return word.TraceOf(name) == word.NoTrace && (!isFreeText || !def.Columns[at].Type.IsText())
	}
}
