package access

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// A backup can bring back a column or a table for which the newest grants were never meant. A closure keeps it from
// those who could not read it then. It is stored as a NULL mask or a policy without rows, so that SHOW POLICIES lists
// it, an administrator can drop it, and earlier releases obey it. Its name makes it hide the column or refuse the
// table instead, since NULLs and empty results would be wrong answers.
const (
	closedToReaders = "closed_by_restore"
	// closedToDelegates also holds for whatever runs with an owner's rights, which passes its result on to others.
	closedToDelegates = "closed_by_restore_also_to_stored_queries"
)

// FencePolicy names the row policy with which assay apply closes a table in the same way, until it has its rules.
const FencePolicy = "assay_apply"

// ErrClosed is wrapped by the refusal of a closed table.
var ErrClosed = errors.New("has returned with a backup, and is closed to those who could not read it then")

func isClosure(name string) bool { return name == closedToReaders || name == closedToDelegates }

func (b *partBuilder) isClosedBy(name string, a Audience) bool {
	return name == closedToDelegates && b.principal.Delegate || b.closenessOf(a) != notApplied
}

func (b *partBuilder) checkClosed() error {
	for _, p := range b.policy.policiesByTable[fold(b.current().Name)] {
		if p.Name == FencePolicy && b.closenessOf(p.Audience) != notApplied {
			return denied("table %q is closed while assay apply changes it", b.table.Name).
				WithHint("try again; if that run has failed, an administrator must repeat it")
		}
	}
	for _, p := range b.policy.policiesByID[b.table.ID] {
		if isClosure(p.Name) && b.isClosedBy(p.Name, p.Audience) {
			return denied("table %q %w", b.table.Name, ErrClosed).
				WithHint("an administrator can open it with %s", openTable(p.Name, b.current()))
		}
	}
	return nil
}

func (b *partBuilder) closeColumn(m *Mask) {
	column, ok := resolve(b.table, m.Table, m.Column)
	if !ok || m.Table.ID != b.table.ID || !b.isClosedBy(m.Name, m.Audience) {
		return
	}
	for _, c := range b.table.Columns {
		if c.ID == column.ID || mainColumn(c.Name) == fold(column.Name) {
			b.hide(c.ID)
			delete(b.part.Masks, c.ID)
			b.because("column "+c.Name, "hidden", "MASK %s ON %s (%s)", m.Name, m.Table.Name, m.Column.Name)
		}
	}
}

func sqlName(t *schema.Table) string {
	return Grant{Table: Ref{t.ID, t.Name}, Database: t.Database}.Object()
}

func openTable(closure string, t *schema.Table) string {
	return fmt.Sprintf("DROP ROW POLICY %s ON %s", closure, sqlName(t))
}

// OlderShape is a table, or one column of it, that the newest state no longer has.
type OlderShape struct {
	Then, Now *schema.Table // in the backup, and as it is restored
	Column    uint32        // 0 for the whole table
	// PassedOn says that a stored query could pass it on to somebody who did not get it then.
	PassedOn bool
	// Outruled says that a newer mask or erasure may be meant for it, so that having read it then does not count.
	Outruled bool
	// Readable says that the newest grants are meant for it. Only what stored queries make of it is in doubt.
	Readable bool
}

// Closure describes what Close has done.
type Closure struct {
	To        []string // the users and roles who would have gained by the restore
	Delegates bool     // it holds for stored queries
	Open      string   // the statement that ends it
}

// Close adds a closure unless nobody would gain by the restore.
func (r *Restoration) Close(s OlderShape) (c Closure, needed bool) {
	gaining, others := r.Readers(s)
	c = Closure{To: gaining, Delegates: s.PassedOn || s.Outruled || r.wasClosedToDelegates(s)}
	if len(gaining) == 0 && !c.Delegates {
		return c, false
	}

	name := closedToReaders
	if c.Delegates {
		name = closedToDelegates
	}
	// PUBLIC covers those who come later, but not the table's managers.
	table, audience := Ref{s.Now.ID, s.Now.Name}, Audience{To: []string{Public}, Except: others}
	for _, reader := range gaining {
		if rights, _ := r.now.ForName(reader); rights.Holds(Manage, s.Now) {
			audience.To = append(audience.To, reader)
		}
	}

	if s.Column == 0 {
		p := &RowPolicy{Name: name, Table: table, Audience: audience, Restrictive: true, Using: "FALSE"}
		r.now.rowPolicies.set(p.key(), p)
		c.Open = openTable(name, s.Now)
		return c, true
	}
	column := Ref{s.Column, s.Now.Columns[s.Now.ColumnByID(s.Column)].Name}
	m := &Mask{Name: name, Table: table, Column: column, Masking: Masking{Method: MaskNull}, Audience: audience}
	r.now.masks.set(m.key(), m)
	c.Open = fmt.Sprintf("DROP MASK %s ON %s (%s)", name, sqlName(s.Now), quoteName(column.Name))
	return c, true
}

// wasClosedToDelegates finds the closure of an earlier graft, after which the stored queries no longer look new.
func (r *Restoration) wasClosedToDelegates(s OlderShape) bool {
	if s.Column == 0 {
		closes := func(p *RowPolicy) bool { return p.Name == closedToDelegates }
		return slices.ContainsFunc(r.then.policiesByID[s.Then.ID], closes)
	}
	closes := func(m *Mask) bool { return m.Name == closedToDelegates && m.Column.ID == s.Column }
	return slices.ContainsFunc(r.then.masksByID[s.Then.ID], closes)
}

// Readers returns the users and roles who would see more of something than they did then, and the other users who can
// read it. Administrators gain nothing, since they can open whatever is closed.
func (r *Restoration) Readers(s OlderShape) (gaining, others []string) {
	for reader := range r.readers {
		then, now := reader.then.Table(s.Then), reader.now.Table(s.Now)
		gains := s.Outruled || !s.Readable && !then.coversColumn(now, s.Column)
		switch {
		case !now.Readable || now.Hidden[s.Column]:
		case gains && reader.now.Can(Administer) != nil:
			gaining = append(gaining, reader.name)
		case reader.isUser:
			others = append(others, reader.name)
		}
	}
	return gaining, others
}

// coversColumn is Covers for one column, or for all if that is 0.
func (v TableView) coversColumn(other TableView, column uint32) bool {
	if column == 0 {
		return v.Covers(other)
	}
	for _, shown := range other.Parts {
		showsAsMuch := func(p Part) bool {
			sameMask := !p.Hidden[column] && p.Masks[column] == shown.Masks[column]
			return (p.ShowsInClear(column) || sameMask) && p.CoversRows(shown)
		}
		if !shown.Hidden[column] && !shown.HasNoRows() && !slices.ContainsFunc(v.Parts, showsAsMuch) {
			return false
		}
	}
	return true
}
