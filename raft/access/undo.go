package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// RulesForUndo returns the records that give a dropped table the row policies and masks again which were removed
// since; see [Restoration.Revive]. Proposing them fails with "records-changed" if the policy is no longer p.
func (p *Policy) RulesForUndo(snap *catalog.Snapshot, t *schema.Table) (*catalog.WriteRecords, error) {
	if p.damage != nil {
		return nil, p.damage
	}

	var policies []*RowPolicy
	var masks []*Mask
	for _, d := range snap.RulesAtDrop(t.ID) {
		var rule any
		if strings.HasPrefix(d.Name, p.masks.prefix) {
			masks = append(masks, &Mask{})
			rule = masks[len(masks)-1]
		} else {
			policies = append(policies, &RowPolicy{})
			rule = policies[len(policies)-1]
		}
		if err := DecodeRecord(d.Body, rule); err != nil {
			return nil, fmt.Errorf("read the rule %s: %w", d.Name, err)
		}
	}

	next := *p
	next.reinstate(t, policies, masks, func(name string) bool { return name == FencePolicy })
	return next.changes()
}

// reinstate puts earlier rules on a table, unless newer ones have their names.
func (p *Policy) reinstate(t *schema.Table, policies []*RowPolicy, masks []*Mask, omit func(name string) bool) {
	isPermissive := func(rp *RowPolicy) bool { return !rp.Restrictive }
	stillFiltered := slices.ContainsFunc(p.rowPoliciesOn(t), isPermissive)
	for _, old := range policies {
		if stillFiltered && isPermissive(old) { // it could only show more
			continue
		}
		rp := *old
		rp.Table.Name = t.Name
		if _, replaced := p.rowPolicies.get(rp.key()); !replaced && !omit(rp.Name) {
			p.rowPolicies.set(rp.key(), &rp)
		}
	}

	for _, old := range masks {
		m := *old
		m.Table.Name = t.Name
		if _, replaced := p.masks.get(m.key()); !replaced && !omit(m.Name) {
			p.masks.set(m.key(), &m)
		}
	}
}

// isDormant reports whether a name means only a dropped table that can return.
func (e *Edit) isDormant(name string) bool {
	_, isTable := e.snap.Table(name)
	_, isView := e.snap.View(name)
	return !isTable && !isView && slices.ContainsFunc(e.snap.DroppedTables(), func(t *schema.Table) bool {
		return fold(t.Name) == fold(name) && slices.ContainsFunc(e.snap.Steps(t.ID), catalog.Step.EndsTable)
	})
}

// revokeDormant removes a right on the dropped tables that a revocation names, and reports whether there was one. Their
// grants would otherwise return when the drop is undone.
func (e *Edit) revokeDormant(h *Holdings, p Privilege) bool {
	right, _ := ParseRight(string(p.Right))
	before := len(h.Grants)
	h.Grants = slices.DeleteFunc(h.Grants, func(g Grant) bool {
		if g.Right != right || g.Table.ID == 0 || fold(g.Table.Name) != fold(p.Table) {
			return false
		}
		return slices.ContainsFunc(e.snap.Steps(g.Table.ID), catalog.Step.EndsTable)
	})
	return len(h.Grants) < before
}
