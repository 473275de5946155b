package permit

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Delivery finds a delivery in any state of which the caller may know.
func (c Caller) Delivery(id schema.ID) (*catalog.Delivery, error) {
	d, ok := c.snap.Delivery(id)
	if h, held := c.snap.Held(id); held && !ok {
		d, ok = &h.Delivery, true
	}

	if ok && !d.Compaction {
		if t, live := c.snap.TableByID(d.Table); live && c.SeesDelivery(t, d.Source) || c.SeesStatements(d.Table) {
			return d, nil
		}
	}
	return nil, access.ConcealIf(ok, errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s", id))
}

// SeesStatements reports whether the caller may read the SQL that changed a table, which tells of all its sources.
// What remains of a dropped table is for those who manage and read all tables of its database.
func (c Caller) SeesStatements(table uint32) bool {
	if t, ok := c.snap.TableByID(table); ok {
		return c.Whole(t) == nil || t.OnlyCarries() && New(c.ForUpkeep(), c.snap).Whole(t) == nil
	}

	last, ok := c.snap.LastDefinition(table)
	return ok && c.ManagesDropped(c.snap, last) && c.CanIn(access.Select, last.Database) == nil &&
		c.CanOn(access.Select, last) == nil
}

// Versions checks reading the versions of results, which are a part of the table's history.
func (c Caller) Versions(t *schema.Table) error {
	return cmp.Or(c.CanOn(access.Manage, t), c.Whole(t), New(c.InHistory(t), c.snap).Whole(t))
}

// Decide checks approving or rejecting a held delivery.
func (c Caller) Decide(id schema.ID) error {
	d, err := c.Delivery(id)
	if err != nil {
		return err
	}
	t, _ := c.snap.TableByID(d.Table)
	return c.CanSource(access.Approve, t, d.Source)
}

// Revert checks withdrawing a delivery. Reverting the version that a DELETE or UPDATE wrote brings back the rows as
// they were before, so it also needs that statement's right.
func (c Caller) Revert(id schema.ID) error {
	d, err := c.Delivery(id)
	if err != nil {
		return err
	}
	t, live := c.snap.TableByID(d.Table)
	if err := c.CanSource(access.Load, t, d.Source); err != nil || !live {
		return err
	}
	if d.KeepsDeletions() {
		return c.Rewrite(t, string(access.Delete))
	}

	for ok := true; ok && !d.Changed.IsZero() && len(d.Replaced) > 0; d, ok = c.snap.Delivery(d.Replaced[0]) {
		change, _ := c.snap.Change(d.Changed)
		if change.IsFinal() || change.Statement == loss.HealStatement {
			continue
		}
		if e := errs.As(c.Rewrite(t, change.Kind)); e != nil {
			return errs.New(e.Kind, e.Code, "reverting delivery %s would undo a later %s: %s", id,
				strings.ToUpper(change.Kind), e.Detail).WithHint("load a corrected file into the slot instead")
		}
		break
	}
	return nil
}

// Change finds a DELETE, UPDATE or retype that the caller may see.
func (c Caller) Change(id schema.ID) (*catalog.Change, error) {
	change, ok := c.snap.Change(id)
	if ok && c.SeesStatements(change.Table) {
		return &change, nil
	}
	return nil, access.ConcealIf(ok, errs.New(errs.NotFound, "unknown-change", "there is no change %s", id))
}

// RevertChange checks undoing a change.
func (c Caller) RevertChange(id schema.ID) error {
	change, err := c.Change(id)
	if err != nil {
		return err
	}
	if t, ok := c.snap.TableByID(change.Table); ok {
		return c.Rewrite(t, change.Kind)
	}
	return nil // the catalog refuses it
}

// SourceColumns names the columns of a table that a row policy compares with the reader's own sources.
func (c Caller) SourceColumns(t *schema.Table) (names []string) {
	for _, p := range c.Policy().RowPolicies() {
		for _, condition := range p.Conditions {
			if condition.Attribute != access.SourceAttribute || !strings.EqualFold(p.Table.Name, t.Name) {
				continue
			}
			if i := t.ColumnByID(condition.Column.ID); i >= 0 && p.Table.ID == t.ID {
				condition.Column.Name = t.Columns[i].Name
			}
			names = append(names, condition.Column.Name)
		}
	}
	return names
}
