package protection

import (
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// FollowSubject makes the protection of a table's next definition follow its subject: it begins with one, and ends
// with it. old is nil for a new table. A study's database has the study's rules instead.
func FollowSubject(policy *access.Policy, old, next *schema.Table) error {
	wasProtected := old != nil && old.Protected
	if wasProtected && old.HasSubject() && !next.HasSubject() {
		if readers := policy.NamedReaders(old); len(readers) > 0 {
			return errs.New(errs.Conflict, "table-protected", "table %q is granted to %s, who would see its patients "+
				"in clear", old.Name, strings.Join(readers, ", ")).WithHint("revoke those grants first")
		}
		next.SetProtected(false)
	}

	switch {
	case !next.LacksProtection() || policy.StudyOf(next.Database) != nil:
		return nil
	case wasProtected:
		return ErrAlwaysProtected(next.Name)
	}
	next.SetProtected(true)
	return nil
}

// ErrAlwaysProtected refuses a subject without protection.
func ErrAlwaysProtected(table string) error {
	return errs.New(errs.Conflict, "table-protected", "table %q has a subject, and is therefore protected", table).
		WithHint("whoever must read its identifiers in clear needs the MANAGE right on it; if it is not about " +
			"patients, an administrator runs ALTER TABLE ... UNSET SUBJECT")
}
