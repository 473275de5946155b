package ingest

import (
	"fmt"
	"strings"

	"github.com/agnivade/levenshtein"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
)

// protectNew gives a table that a load creates the protection of its template and of its name. A load writes no rules,
// so where the table would need some, it becomes private.
func (ld *load) protectNew(snap *catalog.Snapshot, t *infer.Target) error {
	policy := ld.sender.Policy()
	in, err := protection.Inherit(snap, policy, t.Table, t.Table.Name)
	if err != nil {
		return err
	}
	if in.Warning != "" {
		t.Warnings = append(t.Warnings, in.Warning)
	}
	if model, ok := snap.Table(ld.req.Template); ok && ld.sender.SeesTable(model) {
		t.Table.SetProtected(t.Table.Protected || model.Protected)
		if policy.HasRulesOn(model) || model.Private {
			in.RulesOf = model
		}
	}

	if in.RulesOf != nil {
		t.Table.Private, t.Table.Owner = true, ld.sender.Principal().UserID
	}
	ld.sender.Adopt(t.Table)
	if meant := ld.protectedNamesake(snap, t.Table); meant != nil {
		t.Warnings = append(t.Warnings, fmt.Sprintf("the new table %s does not protect its patients; if you meant the "+
			"protected table %s, send the file there, and drop this one", t.Table.Name, meant.Name))
	}
	return nil
}

// protectedNamesake returns the table that the sender has probably meant, if the new one's name is a typing error.
func (ld *load) protectedNamesake(snap *catalog.Snapshot, created *schema.Table) *schema.Table {
	for _, t := range snap.Tables() {
		isAlike := t.HasSubject() && !created.HasSubject() && levenshtein.ComputeDistance(t.Name, created.Name) <= 2
		if !isAlike || ld.req.Source == "" || !ld.sender.SeesTable(t) {
			continue
		}
		for range snap.DeliveriesOf(t.ID, ld.req.Source) {
			return t
		}
	}
	return nil
}

// describeReaders says who can read a table that the load creates. It is empty where there are no users.
func (s *sender) describeReaders(t *schema.Table) string {
	policy := s.Policy()
	var readers string
	switch others := policy.DatabaseReaders(t); {
	case !policy.HasUsers():
		return ""
	case t.Private:
		readers = "its owner and administrators, since the rules of its template or of its name do not follow"
	case policy.StudyOf(t.Database) != nil:
		return fmt.Sprintf("the members of the study can read the new table %s", t.Name)
	case t.Database != "" || len(others) > 0 && s.Can(access.Manage) != nil: // only stewards learn who reads what
		readers = "administrators and those with rights on its whole database"
	case len(others) > 0:
		readers = "stewards, administrators and, by a grant on all tables, " + strings.Join(others, ", ")
	default:
		readers = "stewards and administrators"
	}

	steps := fmt.Sprintf("GRANT SELECT ON %s TO analyst", access.HintName(t))
	if access.AwaitsSubject(t) {
		steps = access.SubjectStatement(t) + ", then " + steps
	}
	if !t.Reference {
		steps += fmt.Sprintf("; for hospitals' files, GRANT SELECT, LOAD ON %s FOR OWN SOURCE TO hospital",
			access.HintName(t))
	}
	return fmt.Sprintf("the new table %s is readable only by %s; to let analysts in, an administrator runs %s",
		t.Name, readers, steps)
}
