package definitions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Without --prune, what the files lack stays, and meets what they change: a role that was deleted from the files and
// from a mask keeps its grant and loses the mask. A leftoverCheck finds that by asking the server's own rules what each
// user and role reads, with and without the leftovers.
type leftoverCheck struct {
	*dependencies
	snap *catalog.Snapshot // after the changes

	old, next *access.Policy
	oldRules  *access.Policy // next, with the masks and row policies of old
	intended  *access.Policy // next, without the leftovers of the accounts that the files describe
	pruned    *access.Policy // next, without any leftovers

	declaresAccounts bool // otherwise it is decided elsewhere who may use the files' queries
}

// checkLeftovers refuses changes that would open data through what only the cluster has. It spoils the scratch node.
func (r rehearsal) checkLeftovers(ctx context.Context, p *Plan, g *dependencies, old *access.Policy) error {
	k := &leftoverCheck{dependencies: g, snap: r.scratch.Catalog(), old: old, next: r.scratch.policy()}
	k.oldRules = k.next.WithRulesOf(old)
	for _, o := range r.declared {
		if _, ok := o.definition.(account); ok {
			k.declaresAccounts = true
		}
	}

	described, others := r.leftovers(p)
	if err := described.run(ctx, r.scratch, g.after); err != nil {
		return err
	}
	k.intended = r.scratch.policy()
	if err := others.run(ctx, r.scratch, g.after); err != nil {
		return err
	}
	k.pruned = r.scratch.policy()

	if openings := k.openings(p.extras); len(openings) > 0 {
		return fmt.Errorf("%w\nadd --prune to remove what the files lack, or declare it if it is meant to stay",
			firstErrors(openings))
	}
	return nil
}

func (c *cluster) policy() *access.Policy { return new(access.Cache).Policy(c.Catalog()) }

// leftovers returns the steps that remove the extra rules and grants, first of the accounts that the files describe.
// Files that list users describe them all. Other files leave it open who the members of their roles are.
func (r rehearsal) leftovers(p *Plan) (described, others step) {
	listsUsers := slices.ContainsFunc(r.declared.sorted(), func(o *object) bool {
		return o.kind() == "user" && !strings.EqualFold(o.label(), p.cluster.me.Name)
	})
	singledOut := r.singledOut(p)

	for _, o := range p.extras {
		remove := action{object: o, drops: true}
		switch d := o.definition.(type) {
		case *policy, *mask, *revocation:
			described = append(described, remove)
		case *grant:
			ofUser := r.live.accountNamed(d.Grantee).kind() == "user"
			switch {
			case r.declared.accountNamed(d.Grantee) != nil, ofUser && listsUsers:
				described = append(described, remove)
			case !ofUser, d.Role == "", singledOut[strings.ToLower(d.Grantee)]:
				others = append(others, remove)
			}
		}
	}
	return described, others
}

// singledOut returns the accounts that the files lack and that a rule named before it changed, with their members.
func (r rehearsal) singledOut(p *Plan) map[string]bool {
	names := map[string]bool{}
	for _, c := range p.changes {
		_, audience := restrictionOf(c.old)
		for _, name := range audience.To {
			account := r.live.accountNamed(name)
			names[name] = account != nil && slices.Contains(p.extras, account)
		}
	}
	for _, o := range p.extras {
		if g, ok := o.definition.(*grant); ok && names[strings.ToLower(g.Role)] {
			names[strings.ToLower(g.Grantee)] = true
		}
	}
	return names
}

// rightsOf returns the rights of a user or role, which are none if the policy lacks it.
func rightsOf(p *access.Policy, name string) *access.Rights {
	if rights, err := p.ForName(name); err == nil {
		return rights
	}
	return p.For(access.Principal{})
}

func (k *leftoverCheck) openings(extras []*object) (all []error) {
	objects := k.after.sorted()
	accounts := slices.DeleteFunc(slices.Clone(objects), func(o *object) bool {
		_, ok := o.definition.(account)
		return !ok
	})

	for _, o := range objects {
		t := k.tableOf(o)
		widened := queryOf(o.definition).lends && k.before[o.key()] != nil && k.isWidened(o.key())
		if o.kind() == "schedule" && widened && slices.ContainsFunc(extras, o.hasKeyOf) {
			all = append(all, fmt.Errorf("%s is only in the cluster, and would pass on more than before", o))
		}
		if t == nil && (o.kind() != "endpoint" || !queryOf(o.definition).lends) {
			continue
		}
		for _, reader := range accounts {
			if k.gainsCells(reader.label(), t) || k.gainsQuery(reader.label(), o, widened) {
				all = append(all, fmt.Errorf("%s would read more of %s than the files allow, through %s",
					reader, o, k.blame(reader.label(), o, extras)))
			}
		}
	}
	return append(all, k.openedColumns(extras, accounts)...)
}

// openedColumns finds the columns that the files lack and that would get new readers. Companions come with loads, and
// count as a part of their column.
func (k *leftoverCheck) openedColumns(extras, accounts []*object) (all []error) {
	for _, o := range extras {
		c, ok := o.definition.(*column)
		if !ok {
			continue
		}
		t, ok := k.snap.Table(c.Table)
		if !ok || t.Column(c.Name) < 0 || t.IsCompanion(t.Columns[t.Column(c.Name)]) {
			continue
		}

		alone := *t
		alone.Columns = []schema.Column{t.Columns[t.Column(c.Name)]}
		for _, reader := range accounts {
			next, old := rightsOf(k.next, reader.label()), rightsOf(k.old, reader.label()).Table(t).Parts
			for _, role := range next.Roles() { // a new member of a role reads what that could already
				old = append(old, rightsOf(k.old, role).Table(t).Parts...)
			}
			gains := func(p access.Part) bool {
				ownRows := p.Through == access.Hospital && len(p.Sources) > 0
				return !ownRows && !isCovered(&alone, p, old)
			}
			if slices.ContainsFunc(next.Table(t).Parts, gains) {
				all = append(all, fmt.Errorf("%s would read %s, which the files lack", reader, o))
			}
		}
	}
	return all
}

func (o *object) hasKeyOf(other *object) bool { return o.key() == other.key() }

// tableOf returns the definition of what SELECT can be granted on, or nil.
func (k *leftoverCheck) tableOf(o *object) (t *schema.Table) {
	switch d := o.definition.(type) {
	case *table, *attachedTable, *materializedView, *release:
		t, _ = k.snap.Table(o.label())
	case *view:
		if d.Definer {
			t, _ = k.snap.View(d.Name)
		}
	}
	return t
}

// gainsCells reports whether a reader gains something that the files do not give it, or gains by a loosened rule
// through a grant that they lack.
func (k *leftoverCheck) gainsCells(reader string, t *schema.Table) bool {
	return t != nil && k.exceeds(reader, t, k.old) &&
		(k.exceeds(reader, t, k.old, k.intended) || k.exceeds(reader, t, k.old, k.oldRules, k.pruned))
}

// exceeds reports whether a reader may come to see a cell that none of some policies shows it.
func (k *leftoverCheck) exceeds(reader string, t *schema.Table, policies ...*access.Policy) bool {
	var allowed []access.Part
	for _, p := range policies {
		allowed = append(allowed, rightsOf(p, reader).Table(t).Parts...)
	}
	return slices.ContainsFunc(rightsOf(k.next, reader).Table(t).Parts, func(part access.Part) bool {
		return !isCovered(t, part, allowed)
	})
}

// gainsQuery is gainsCells for the rights that a query borrows from its owner.
func (k *leftoverCheck) gainsQuery(reader string, o *object, widened bool) bool {
	q, t := queryOf(o.definition), k.tableOf(o)
	ofOpenData := t != nil && t.Summary && !t.Private
	if !q.lends || ofOpenData || strings.EqualFold(q.owner, reader) {
		return false
	}

	reaches := func(p *access.Policy) bool {
		if t != nil {
			return rightsOf(p, reader).Table(t).Readable
		}
		return slices.ContainsFunc(rightsOf(p, reader).Definitions(), func(d access.DefinitionRef) bool {
			return d.Kind == access.Endpoint && strings.EqualFold(d.Name, o.label())
		})
	}
	if !reaches(k.next) || rightsOf(k.old, reader).Can(access.Administer) == nil {
		return false
	}
	return widened && !reaches(k.pruned) || !reaches(k.old) && !reaches(k.intended)
}

// isWidened reports whether a query may show more than before, by its text or by the rights of an owner.
func (k *leftoverCheck) isWidened(key string) bool {
	for _, input := range k.rewritten(key) {
		if before, after := k.queries(input); k.declaresAccounts && !after.narrows(before) {
			return true
		}
	}
	for _, lender := range k.closure(key) {
		_, q := k.queries(lender)
		if !q.lends || q.owner == "" {
			continue
		}
		for _, input := range k.closure(lender)[1:] {
			if t := k.tableOf(k.after[input]); t != nil && k.exceeds(q.owner, t, k.old) {
				return true
			}
		}
	}
	return false
}

// blame names the leftovers that bear on what a reader sees of an object.
func (k *leftoverCheck) blame(reader string, on *object, extras []*object) string {
	holders := append(rightsOf(k.next, reader).Roles(), reader)
	var names []string
	for _, o := range extras {
		switch d := o.definition.(type) {
		case *grant:
			reaches := d.Role != "" || strings.HasSuffix(d.Table, "*") || slices.Contains(k.targets(d.Grant), on.key())
			if reaches && slices.Contains(holders, d.Grantee) {
				names = append(names, o.String())
			}
		case *policy:
			if !d.Restrictive && strings.EqualFold(d.Table, on.label()) {
				names = append(names, o.String())
			}
		}
	}
	return cmp.Or(strings.Join(names, " and "), "what only the cluster has")
}
