package accounts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// These steps tell an administrator when a change does more, or less, than it seems to.

// warnOfWiderGrant tells an administrator who means to limit somebody that another grant still allows everything.
func (c *Change) warnOfWiderGrant(p access.Privilege, name string) step {
	return func(e *access.Edit) error {
		t, exists := c.Snapshot.Table(p.Table)
		if p.Right == access.History || !exists && p.Table != "" {
			return nil
		}
		g, ok := e.Policy().UnlimitedGrant(name, p.Right, t)
		isClosed := func(column string) bool {
			at := t.Column(column)
			return at >= 0 && !g.Opens(t, t.Columns[at])
		}
		if ok && (!exists || !slices.ContainsFunc(p.Columns, isClosed)) {
			c.warn("wider-grant", fmt.Sprintf("%s still has %s, granted to %s", name, g.Grant, g.Grantee))
		}
		return nil
	}
}

// nameClosedColumns follows a GRANT SELECT without a list of columns.
func (c *Change) nameClosedColumns(p access.Privilege, name string) step {
	return func(e *access.Edit) error {
		t, exists := c.Snapshot.Table(p.Table)
		grantee, err := e.Policy().ForName(name)
		if !exists || err != nil || !grantee.Active() {
			return err
		}

		hidden := grantee.WithOwnSource("any").Table(t).Hidden
		var closed []string
		for _, column := range access.ClosedColumns(c.Snapshot, t) {
			if hidden[column.ID] {
				closed = append(closed, column.Name)
			}
		}
		if len(closed) > 0 {
			c.warn("columns-closed", fmt.Sprintf("these columns of %s stay closed to %s, because they may identify a "+
				"patient: %s; to open one, run GRANT SELECT (column) ON %s TO name", t.Name, name,
				strings.Join(closed, ", "), access.HintName(t)))
		}
		return nil
	}
}

// warnOfSharedLoads follows a GRANT SELECT. One hospital's file, sent to the wrong table, would be read by all.
func (c *Change) warnOfSharedLoads(p access.Privilege, name string) step {
	return func(e *access.Edit) error {
		t, exists := c.Snapshot.Table(p.Table)
		grantee, err := e.Policy().ForName(name)
		if exists && err == nil && !p.OwnSources && slices.Contains(grantee.Roles(), access.Hospital) {
			c.warnOfHospitalLoads(e, t, "what one of them sends is now shared")
		}
		return err
	}
}

func (c *Change) warnOfHospitalLoads(e *access.Edit, t *schema.Table, consequence string) {
	if !t.IsAttached() && e.Policy().RoleHolds(access.Hospital, access.Load, t) {
		c.warn("hospitals-can-load", fmt.Sprintf("every hospital can also load into %s, so %s; to prevent that, run "+
			"ALTER TABLE %[1]s SET REFERENCE, or REVOKE LOAD ON %[1]s FROM hospital", t.Name, consequence))
	}
}

// warnOfRule follows the creation of a policy or mask. allowed are the roles and users to whom it gives something.
func (c *Change) warnOfRule(table string, allowed []string) step {
	return func(e *access.Edit) error {
		t, exists := c.Snapshot.Table(table)
		for _, name := range allowed {
			if _, isRole := e.Policy().Role(name); exists && isRole && !e.Policy().RoleHolds(name, access.Select, t) {
				c.warn("role-cannot-read", fmt.Sprintf("role %s does not hold SELECT on %s yet, and the rule does "+
					"not add to what another role of its members shows", name, t.Name))
			}
		}
		return nil
	}
}

// warnOfPolicy follows the creation of a row policy.
func (c *Change) warnOfPolicy(p *access.RowPolicy) step {
	return func(e *access.Edit) error {
		if slices.ContainsFunc(p.To, func(name string) bool { return strings.EqualFold(name, access.Hospital) }) {
			c.warn("hospitals-keep-rows", "no row policy hides a hospital's own rows from it")
		}

		if t, ok := c.Snapshot.Table(p.Table.Name); ok {
			c.warnOfDoubt(t, p)
		}

		readers := p.To
		if len(readers) == 0 || strings.EqualFold(readers[0], access.Public) {
			readers = []string{access.Analyst}
		}
		for _, read := range p.Reads {
			list, ok := c.Snapshot.TableByID(read.Table.ID)
			if !ok || strings.EqualFold(list.Name, p.Table.Name) {
				continue
			}
			c.warnOfHospitalLoads(e, list, "each can change what the policy shows")
			for _, name := range readers {
				if r, err := e.Policy().ForName(name); err == nil && r.SeesTable(list) {
					c.warn("list-is-open", fmt.Sprintf("%s has rights on the list %s, which the policy does not need: "+
						"reading it shows who is listed, and changing it changes what the policy shows",
						name, list.Name))
				}
			}
		}
		return nil
	}
}

// warnOfOpenRows runs a step that may remove the last policy of a table, or its last permissive one.
func (c *Change) warnOfOpenRows(table string, remove step) step {
	return func(e *access.Edit) error {
		permissive, restrictive := e.Policy().CountRowPolicies(table)
		err := remove(e)
		switch permissiveLeft, restrictiveLeft := e.Policy().CountRowPolicies(table); {
		case permissiveLeft > 0:
		case restrictiveLeft == 0 && permissive+restrictive > 0:
			c.warn("all-rows-open", fmt.Sprintf("that was the last row policy of %s: all rows are open now to "+
				"everybody who holds SELECT on it", table))
		case permissive > 0:
			c.warn("all-rows-open", fmt.Sprintf("that was the last permissive row policy of %s: all rows are open "+
				"now to everybody who holds SELECT on it, unless a restrictive policy hides them", table))
		}
		return err
	}
}
