package access

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// Part is the rows and columns of a table that one role shows by itself.
type Part struct {
	Through  string             // the role, or the user if it has none
	Sources  []string           // if not empty, only rows from these sources are visible
	Filtered bool               // a row must pass one of AnyOf
	AnyOf    []RowRule          // from permissive policies
	AllOf    []RowRule          // from restrictive policies
	Hidden   map[uint32]bool    // by column ID
	Masks    map[uint32]Masking // by column ID
	OptOuts  bool               `json:",omitempty"` // it lacks those on the platform's opt-out list
	Study    string             `json:",omitempty"` // the role whose terms have shaped it
	// Closes says that the part must obey opt-outs, but that the table cannot leave out a single patient.
	Closes bool `json:",omitempty"`

	reasons []Reason
}

// HasAllRows reports whether the part hides no row.
func (p Part) HasAllRows() bool { return len(p.Sources) == 0 && p.hasWholeDeliveries() }

// HasNoRows reports whether the table has row policies, none of which applies.
func (p Part) HasNoRows() bool { return p.Filtered && len(p.AnyOf) == 0 }

// ShowsInClear reports whether a column is neither hidden nor masked.
func (p Part) ShowsInClear(column uint32) bool {
	return !p.Hidden[column] && p.Masks[column] == Masking{}
}

// Predicate returns the condition on the part's rows as SQL, or "" if it has all.
func (p Part) Predicate() string {
	var terms, alternatives []string
	if len(p.Sources) > 0 {
		terms = append(terms, "`_source` IN ("+join(p.Sources, quoteText)+")")
	}
	for _, rule := range p.AnyOf {
		alternatives = append(alternatives, rule.predicate())
	}
	if p.Filtered {
		terms = append(terms, cmp.Or(strings.Join(alternatives, " OR "), "FALSE"))
	}
	for _, rule := range p.AllOf {
		terms = append(terms, rule.predicate())
	}

	if p.OptOuts {
		terms = append(terms, notOptedOut)
	}
	if len(terms) > 1 {
		return "(" + strings.Join(terms, ") AND (") + ")"
	}
	return strings.Join(terms, "")
}

func (p Part) hasWholeDeliveries() bool { return !p.Filtered && len(p.AllOf) == 0 && !p.OptOuts }
func (p Part) hasAllColumns() bool      { return len(p.Hidden)+len(p.Masks) == 0 }
func (p Part) isWhole() bool            { return p.HasAllRows() && p.hasAllColumns() }

// CoversRows reports whether p hides rows only by rules that other obeys too.
func (p Part) CoversRows(other Part) bool {
	return covers(p.Sources, other.Sources) && containsRules(other.AllOf, p.AllOf) && (other.OptOuts || !p.OptOuts) &&
		(!p.Filtered || other.Filtered && containsRules(p.AnyOf, other.AnyOf))
}

func containsRules(all, some []RowRule) bool {
	return !slices.ContainsFunc(some, func(r RowRule) bool {
		return !slices.ContainsFunc(all, func(other RowRule) bool { return reflect.DeepEqual(r, other) })
	})
}

// covers reports whether p is sure to show every cell that other shows.
func (p Part) covers(other Part) bool {
	if other.HasNoRows() && !p.HasNoRows() {
		return true
	}

	for id := range p.Hidden {
		if !other.Hidden[id] {
			return false
		}
	}
	for id, how := range p.Masks {
		if !other.Hidden[id] && other.Masks[id] != how && other.Masks[id].Method != MaskNull {
			return false
		}
	}
	return p.CoversRows(other)
}

func (p Part) isCoveredBy(parts []Part) bool {
	return slices.ContainsFunc(parts, func(other Part) bool { return other.covers(p) })
}

// grantKind tells apart the SELECT grants of a chain that make separate parts. Otherwise all columns of one's own rows
// and one column of all rows would add up to the whole table.
type grantKind uint8

const (
	hospitalSources grantKind = iota // the own sources, through the role hospital
	ownSources
	listedSources
	allSources
	studyRows // whatever the terms of a study leave
)

func kindOf(g HeldGrant) grantKind {
	switch {
	case g.OwnSources && fold(g.Grantee) == Hospital:
		return hospitalSources
	case g.OwnSources:
		return ownSources
	case g.bySource():
		return listedSources
	}
	return allSources
}

// partBuilder builds the part that a chain's grants of one kind show.
type partBuilder struct {
	*viewBuilder
	chain   chain
	kind    grantKind
	selects []HeldGrant
	manages bool // like an owner, the chain is subject only to rules that name the user or its roles
	part    Part
}

func (b *viewBuilder) partBuilders(c chain) (list []*partBuilder) {
	var byKind [studyRows + 1][]HeldGrant
	for _, g := range b.grantsIn(c, Select, b.current()) {
		if b.principal.Scope.narrow(Select, b.reachOf(g.Grant)).isAny() {
			kind := kindOf(g)
			if b.studyBehind(g) != nil {
				kind = studyRows
			}
			byKind[kind] = append(byKind[kind], g)
		}
	}

	manages := len(b.grantsIn(c, Manage, b.current())) > 0
	for kind, selects := range byKind {
		if len(selects) == 0 {
			continue
		}
		next := &partBuilder{b, c, grantKind(kind), selects, manages, Part{Through: c[min(1, len(c)-1)].name}}
		next.manages = manages && next.kind != studyRows
		isOnDatabase := func(g HeldGrant) bool { return g.Table.ID == 0 }
		if slices.ContainsFunc(selects, isOnDatabase) && !next.keepsTable() && b.policy.isClosed(b.current()) {
			next.selects = slices.DeleteFunc(selects, isOnDatabase)
		}
		if len(next.selects) > 0 {
			list = append(list, next)
		}
	}
	return list
}

func (b *partBuilder) build() (Part, error) {
	if b.past && !b.chain.readsHistory(b.current()) {
		return Part{}, denied("user %q lacks the HISTORY right on table %q", b.principal.Name, b.table.Name).
			WithHint("leave out at= and AS OF, or ask an administrator for GRANT HISTORY")
	}

	if b.unseen && !b.readsAllHistory() {
		return Part{}, b.errBeforeSight()
	}

	b.applyGrants()
	err := cmp.Or(b.checkClosed(), b.applyRowPolicies(), b.applyMasks(), b.applyStudy(), b.applyProtection())
	if err != nil {
		return Part{}, err
	}
	if !slices.ContainsFunc(b.table.Columns, func(c schema.Column) bool { return !b.part.Hidden[c.ID] }) {
		return Part{}, b.errNoColumn()
	}
	return b.part, nil
}

func (b *partBuilder) because(subject, effect, format string, args ...any) {
	if b.explain {
		reason := Reason{Subject: subject, Effect: effect, Rule: fmt.Sprintf(format, args...)}
		b.part.reasons = append(b.part.reasons, reason)
	}
}

func (b *partBuilder) hide(column uint32) { b.part.Hidden = withEntry(b.part.Hidden, column, true) }

func (b *partBuilder) applyGrants() {
	granting, allColumns, granted := reach{all: b.kind >= allSources}, false, map[string]bool{}
	for _, held := range b.selects {
		if g, ok := held.Current(b.table); ok {
			granting.sources = union(granting.sources, b.reachOf(held.Grant).sources)
			if len(g.Columns) == 0 && !b.keepsTable() {
				g.Columns = b.columnsOfPlain(g)
			}
			allColumns = allColumns || len(g.Columns) == 0
			for _, c := range g.Columns {
				granted[fold(c.Name)] = true
			}
			b.because("table", "readable", "GRANT %s TO %s", g, held.Grantee)
		}
	}

	b.part.Sources = b.principal.Scope.narrow(Select, granting).sources
	if len(b.part.Sources) > 0 {
		b.because("rows", "`_source` IN ("+join(b.part.Sources, quoteText)+")", "SELECT is held for these sources only")
	}
	if allColumns {
		return
	}

	for _, c := range slices.Concat(b.table.Columns, schema.VirtualColumns()) {
		if !granted[fold(c.Name)] && !granted[mainColumn(c.Name)] {
			b.hide(c.ID)
		}
	}
}

// closeness says through what a mask or restrictive policy applies to a part.
type closeness uint8

const (
	notApplied closeness = iota
	throughOtherRole
	throughPublic
	throughChain
)

// closenessOf decides whether a restriction applies. One that names any of the user's roles applies to all its parts,
// active or not. An exception, like everything that allows, counts only for its own chain.
func (b *partBuilder) closenessOf(a Audience) closeness {
	switch {
	case b.user == nil || slices.ContainsFunc(a.Except, b.isExceptedBy):
		return notApplied
	case b.chain.isNamedIn(a.To...):
		return throughChain
	case !b.manages && slices.Contains(a.To, Public):
		return throughPublic
	case !b.isNamedIn(a.Except) && slices.ContainsFunc(a.To, b.isRestrictedBy):
		return throughOtherRole
	}
	return notApplied
}

// isExceptedBy reports whether EXCEPT name covers the part. For a role that reads its own sources, it covers only them.
func (b *partBuilder) isExceptedBy(name string) bool {
	if !b.chain.isNamedIn(name) {
		return false
	}

	readsOwn := func(g HeldGrant) bool { return g.Right == Select && g.OwnSources && g.appliesTo(b.table) }
	_, isRole := b.policy.Role(name)
	return b.kind <= ownSources || !isRole ||
		name != Hospital && !slices.ContainsFunc(b.policy.forRole(name, b.at).grants, readsOwn)
}

// isRestrictedBy reports whether a rule for a role outside the chain reaches the part. One's own sources are spared by
// a role that reads the table, but not by one that exists only to restrict.
func (b *partBuilder) isRestrictedBy(role string) bool {
	named := b.isNamedIn([]string{role}) || b.wasNamedIn(role)
	return named && (b.kind > ownSources || !hasNominalGrants(role) && !b.policy.RoleHolds(role, Select, b.current()))
}

// RoleHolds reports whether a role by itself holds a right on a table.
func (p *Policy) RoleHolds(role string, right Right, t *schema.Table) bool {
	r := p.forRole(role, time.Now())
	return slices.ContainsFunc(r.grants, func(g HeldGrant) bool { return g.Right == right && r.reaches(g, t) })
}
