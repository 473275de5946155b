package access

import (
	"context"
	"reflect"
	"regexp"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Renaming is the new name of a table or view.
type Renaming struct {
	Table *schema.Table
	Name  string // as in the catalog
}

// RenameCommand returns the command that renames tables and moves their grants, revocations, masks and row policies
// with them. It widens nobody's rights on a table, so it needs no right of its own; the caller checks those on the
// tables. Proposing it fails with the code "records-changed" if the policy is no longer p.
func (p *Policy) RenameCommand(list []Renaming, at time.Time) (*catalog.RenameTables, error) {
	if p.damage != nil {
		return nil, p.damage
	}

	cmd, byName := &catalog.RenameTables{At: at.UnixMicro()}, renamings{}
	for _, r := range list {
		byName[fold(r.Table.Name)] = r
		cmd.Renames = append(cmd.Renames, catalog.Rename{Table: r.Table.ID, Expect: r.Table.Version, Name: r.Name})
	}
	for _, r := range list {
		if err := p.checkRenaming(r, byName); err != nil {
			return nil, err
		}
	}

	next := *p
	next.moveRules(byName)
	next.moveGrants(byName)
	records, err := next.changes()
	cmd.Records = *records
	return cmd, err
}

// Rename proposes a command from RenameCommand. It is the store's job, so that the changed rules are audited.
func (s *Store) Rename(ctx context.Context, cmd *catalog.RenameTables) (catalog.Result, error) {
	appendBaseline(&cmd.Records, s.catalog.Snapshot())
	return s.catalog.Propose(ctx, cmd)
}

// renamings is keyed by the folded old name.
type renamings map[string]Renaming

// follow returns a reference under its table's new name, and whether that table is renamed.
func (m renamings) follow(ref Ref) (Ref, bool) {
	r, ok := m[fold(ref.Name)]
	if ok {
		ref.Name = r.Name
	}
	return ref, ok
}

// HasRules reports whether a row policy or mask is on a name.
func (p *Policy) HasRules(table string) bool {
	return len(p.policiesByTable[fold(table)])+len(p.masksByTable[fold(table)]) > 0
}

func (p *Policy) checkRenaming(r Renaming, all renamings) error {
	// SQL finds tables by name, so it would read whichever table takes that name next.
	mention := regexp.MustCompile(`(?i)(^|[^\pL\pN_$])` + regexp.QuoteMeta(r.Table.LocalName()) + `($|[^\pL\pN_$])`)
	for _, rp := range p.RowPolicies() {
		reads := slices.ContainsFunc(rp.Reads, func(read Read) bool { return read.Table.ID == r.Table.ID })
		own := fold(rp.Table.Name) == fold(r.Table.Name)
		if reads && !own || own && mention.MatchString(rp.Using) {
			return errs.New(errs.Conflict, "table-in-use", "a row policy's condition names table %q", r.Table.Name).
				WithHint("an administrator must replace or drop it first; see SHOW POLICIES")
		}
	}

	// Rules outlive their table. Added to the table's own, a permissive one would show more rows.
	if _, vacated := all[fold(r.Name)]; !vacated && p.HasRules(r.Name) && !p.repeatsRules(r.Table.Name, r.Name) {
		return errs.New(errs.Conflict, "name-has-rules", "the name %q still has the rules of a dropped table", r.Name).
			WithHint("choose another name, or have an administrator drop them; see SHOW POLICIES")
	}
	return nil
}

// repeatsRules reports whether each rule on one name is also on another, as after LIKE.
func (p *Policy) repeatsRules(name, other string) bool {
	for _, rp := range p.policiesByTable[fold(name)] {
		twin, ok := p.rowPolicies.get(other + "/" + rp.Name)
		if !ok || twin.Predicate() != rp.Predicate() || twin.Restrictive != rp.Restrictive ||
			!reflect.DeepEqual(twin.Audience, rp.Audience) {
			return false
		}
	}
	for _, m := range p.masksByTable[fold(name)] {
		twin, ok := p.masks.get(other + "/" + m.Column.Name + "/" + m.Name)
		if !ok || twin.Masking != m.Masking || !reflect.DeepEqual(twin.Audience, m.Audience) {
			return false
		}
	}
	return true
}

// moveRules removes all old keys before it sets the new ones, because tables may exchange names.
func (p *Policy) moveRules(m renamings) {
	var policies []*RowPolicy
	for _, old := range p.RowPolicies() {
		if table, ok := m.follow(old.Table); ok {
			moved := *old
			moved.Table, moved.Reads = table, slices.Clone(old.Reads)
			for i := range moved.Reads {
				if read := &moved.Reads[i]; fold(read.Table.Name) == fold(old.Table.Name) {
					read.Table.Name = moved.Table.Name
				}
			}
			p.rowPolicies.remove(old.key())
			policies = append(policies, &moved)
		}
	}
	for _, moved := range policies {
		p.rowPolicies.set(moved.key(), moved)
	}

	var masks []*Mask
	for _, old := range p.Masks() {
		if table, ok := m.follow(old.Table); ok {
			moved := *old
			moved.Table = table
			p.masks.remove(old.key())
			masks = append(masks, &moved)
		}
	}
	for _, moved := range masks {
		p.masks.set(moved.key(), moved)
	}
}

func (p *Policy) moveGrants(m renamings) {
	for _, old := range p.Users() {
		if holdings, changed := old.renamed(m); changed {
			u := *old
			u.Holdings = holdings
			p.users.set(u.Name, &u)
		}
	}
	for _, old := range p.Roles() {
		if holdings, changed := old.renamed(m); changed {
			role := *old
			role.Holdings = holdings
			p.roles.set(role.Name, &role)
		}
	}
}

// renamed returns a copy with the new names. A grant is for one table; a revocation is for whichever has the name.
func (h Holdings) renamed(m renamings) (_ Holdings, changed bool) {
	h = h.clone()
	for i, g := range h.Grants {
		if r, ok := m[fold(g.Table.Name)]; ok && r.Table.ID == g.Table.ID {
			h.Grants[i].Table.Name, changed = r.Name, true
		}
	}
	for i, g := range h.Revoked {
		if r, ok := m[fold(g.Table.Name)]; ok {
			h.Revoked[i].Table, changed = Ref{r.Table.ID, r.Name}, true
		}
	}
	return h, changed
}

// rulesOn returns the rules of a table from an index by name. today is its current definition, or the one at hand if it
// was dropped. Rules that were made for the table count under any name, so that they also hold in a version or a backup
// from before a rename.
func rulesOn[T any](byName map[string][]*T, byID map[uint32][]*T, today *schema.Table) []*T {
	rules := slices.Clip(byName[fold(today.Name)])
	for _, rule := range byID[today.ID] {
		if !slices.Contains(rules, rule) {
			rules = append(rules, rule)
		}
	}
	return rules
}

func (p *Policy) rowPoliciesOn(t *schema.Table) []*RowPolicy {
	return rulesOn(p.policiesByTable, p.policiesByID, t)
}

func (p *Policy) masksOn(t *schema.Table) []*Mask { return rulesOn(p.masksByTable, p.masksByID, t) }
