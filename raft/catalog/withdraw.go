package catalog

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// MayWithdraw reports whether a command can take rows or rights away, or changes what somebody has decided. Nobody
// would notice the loss of such a command, so it waits for the mirror. s is the state before the command.
func (s *Snapshot) MayWithdraw(c Command) bool {
	switch c := c.(type) {
	case *WriteRecords, *PutDocument:
		return slices.ContainsFunc(Writes(c), s.writeMayWithdraw)
	case *PutTable:
		return s.definitionMayWithdraw(&c.Table)
	case *CommitDelivery: // a list of people, or of codes
		t, ok := s.TableByID(c.Delivery.Table)
		return ok && t.Reference
	case *HoldDelivery, *Compact, *PurgeExpired, *PutMember, *RemoveMember, *SetReplicas, *SetIdentity, *raiseLevel:
		return false
	}
	return true // also a command that nobody has thought about
}

func (s *Snapshot) writeMayWithdraw(d Document) bool {
	_, existed := s.Records(d.Kind).Get(d.Name)
	switch k, _ := KindNamed(d.Kind); k.Class {
	case Personal, Log, State:
		return false
	case Credential:
		return d.Body == ""
	case Definition:
		return existed
	}

	// A new user takes nothing from anybody, and single sign-on creates one while its person waits.
	newUser := d.Kind == AccessKind && !existed && strings.HasPrefix(d.Name, "user/")
	return !newUser
}

// definitionMayWithdraw is false for a new table or view, and for added columns.
func (s *Snapshot) definitionMayWithdraw(next *schema.Table) bool {
	if _, replacesView := s.View(next.Name); replacesView {
		return true
	}
	old, ok := s.TableByID(next.ID)
	if !ok {
		return false
	}
	gone := func(c schema.Column) bool {
		at := next.ColumnByID(c.ID)
		return at < 0 || next.Columns[at].Name != c.Name
	}
	return old.Traits != next.Traits || old.Policy != next.Policy || slices.ContainsFunc(old.Columns, gone)
}
