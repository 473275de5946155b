package definitions

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/jsontypes/saved"
)

// A query is what decides which cells a definition shows.
type query struct {
	sql     string
	context string // all else that does, such as its database and parameters
	owner   string // empty for an administrator
	lends   bool   // it shows to others what its owner may read
}

// queryOf returns the zero query for a definition that has none, and for nil.
func queryOf(d definition) query {
	text := func(values ...any) string { return string(api.MustMarshal(values)) }
	switch d := d.(type) {
	case *view:
		return query{d.SQL, text(d.Columns), d.Owner, d.Definer}
	case *materializedView:
		return query{d.SQL, text(d.Columns, d.Snapshot, d.Database, d.TimeZone), d.Owner, true}
	case *endpoint:
		parameters := append([]saved.Parameter{}, d.Parameters...)
		for i := range parameters {
			parameters[i].Description = ""
		}
		return query{d.SQL, text(parameters, d.Database, d.Zone), d.Owner, d.RunAs == saved.RunAsOwner}
	case *schedule:
		return query{d.SQL, text(d.Database, d.File, d.Notify, d.Paused), d.Owner, !d.Paused}
	case *function:
		return query{sql: "SELECT " + d.Expression, context: text(d.Parameters, d.Returns)}
	case *release:
		return query{sql: d.SQL}
	case *policy:
		condition, _ := sqlparse.WithAttributes(d.Using, nil) // namesIn copes with the rest
		return query{sql: "SELECT " + condition}
	}
	return query{}
}

// dependencies finds what definitions read, before or after a plan. It ignores databases and CTEs, so it may find
// too much, but never too little.
type dependencies struct {
	before, after set
	readable      map[string][]string // keys, by localName
	inputs        map[string][]string
}

func newDependencies(before, after set) *dependencies {
	g := &dependencies{before, after, map[string][]string{}, map[string][]string{}}
	for _, o := range after.sorted() {
		switch o.definition.(type) {
		case *table, *attachedTable, *view, *materializedView, *release, *function:
			name := localName(o.label())
			g.readable[name] = append(g.readable[name], o.key())
		}
	}
	return g
}

func localName(name string) string { return strings.ToLower(name[strings.LastIndexByte(name, '.')+1:]) }

// namesIn returns what a statement may read. If it cannot be parsed, that is everything.
func (g *dependencies) namesIn(sql string) (names []string) {
	if sql == "" {
		return nil
	}
	stmt, err := sqlparse.Parse(sql)
	if err != nil {
		return slices.Sorted(maps.Keys(g.readable))
	}
	for _, m := range sqlparse.Mentions(stmt) {
		names = append(names, localName(m.Name))
	}
	return names
}

func (g *dependencies) queries(key string) (before, after query) {
	if o := g.before[key]; o != nil {
		before = queryOf(o.definition)
	}
	if o := g.after[key]; o != nil {
		after = queryOf(o.definition)
	}
	return before, after
}

// closure returns a key, followed by those of all that its definition reads, directly or not.
func (g *dependencies) closure(key string) []string {
	if g.inputs[key] != nil {
		return g.inputs[key]
	}
	keys := []string{key}
	for i := 0; i < len(keys); i++ {
		before, after := g.queries(keys[i])
		for _, name := range slices.Concat(g.namesIn(before.sql), g.namesIn(after.sql)) {
			for _, input := range g.readable[name] {
				if !slices.Contains(keys, input) {
					keys = append(keys, input)
				}
			}
		}
	}
	g.inputs[key] = keys
	return keys
}

// rewritten lists the existing queries that change in the closure of a definition that lends its owner's rights.
func (g *dependencies) rewritten(key string) (keys []string) {
	if before, after := g.queries(key); !before.lends && !after.lends {
		return nil
	}
	for _, input := range g.closure(key) {
		if before, after := g.queries(input); g.before[input] != nil && before != after {
			keys = append(keys, input)
		}
	}
	return keys
}

// targets returns the keys of what a grant is on. Those of a whole database are the views that it shares already.
func (g *dependencies) targets(of api.Grant) (keys []string) {
	database, whole := strings.CutSuffix(strings.ToLower(of.Table), ".*")
	switch {
	case of.Endpoint != "":
		return []string{"endpoint " + strings.ToLower(of.Endpoint)}
	case of.Function != "":
		return []string{"function " + strings.ToLower(of.Function)}
	case !whole:
		return tableKeys(of.Table)
	}
	for key := range g.before {
		if strings.HasPrefix(key, "view "+database+".") && strings.EqualFold(of.Right, string(access.Select)) {
			if before, after := g.queries(key); before.isShared() || after.isShared() {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// isShared reports whether a view lends its rights to all who read its database. Only an administrator's does.
func (q query) isShared() bool { return q.lends && q.owner == "" }

// tableKeys returns the keys that a table or view with a name may have.
func tableKeys(name string) (keys []string) {
	for _, kind := range []string{"table ", "attached table ", "view ", "materialized view ", "release "} {
		keys = append(keys, kind+strings.ToLower(name))
	}
	return keys
}

// restrictionOf returns the table of a mask, row policy or revocation, and whom it names.
func restrictionOf(d definition) (table string, _ api.Audience) {
	switch d := d.(type) {
	case *policy:
		return d.Table, d.Audience
	case *mask:
		return d.Table, d.Audience
	case *revocation:
		return d.Table, api.Audience{To: []string{d.Grantee}}
	}
	return "", api.Audience{}
}
