package planner

import (
	"strings"

	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// alterSubject applies SET SUBJECT or UNSET SUBJECT.
func (d *ddlHandler) alterSubject(t *schema.Table, n *sqlparse.AlterTable) error {
	s := d.exec
	if n.Subject.Column == "" && !t.HasSubject() {
		return s.errorf(n.Pos, errs.Meaning, "no-subject", 1091, "table %q has no subject", t.Name)
	}
	if n.Subject.Column != "" && !t.HasSubject() && erasure.Requested(s.snap) > 0 && s.snap.Totals(t.ID).Rows > 0 {
		s.addWarning(Warning{Code: "not-erased", Message: "earlier erasures have not searched the rows that " + t.Name +
			" has; erase those people again to remove them"})
	}
	administrator := s.guard.Rights().Can(access.Administer) == nil
	if administrator && t.Untraced && n.Subject.Column != "" {
		t.Untraced = false
		t.SetPatientColumns(nil)
		s.addWarning(Warning{Code: "copy-traced", Message: "erasures no longer report " + t.Name + " as beyond " +
			"reach, and rely on its subject to find all that it holds about a person"})
	}
	was := t.Subject
	if err := tables.SetSubject(t, tables.Subject(*n.Subject), administrator); err != nil {
		return s.withPosition(err, n.Pos, 0)
	}
	s.warn(accounts.SubjectWarnings(s.snap, s.guard.Rights().Policy(), t, was))
	return nil
}

// subjectClause returns the line of SHOW CREATE TABLE for the subject, or "".
func subjectClause(t *schema.Table) string {
	s := tables.SubjectOf(t)
	if s == nil && t.Cleared != "" && !access.AwaitsSubject(t) {
		return "\nSUBJECT NONE"
	}
	if s == nil {
		return ""
	}

	text := "\nSUBJECT (`" + s.Column + "`)"
	if s.PerSource {
		text += " PER SOURCE"
	}
	if s.SourceColumn != "" {
		text += " (`" + s.SourceColumn + "`)"
	}
	if len(s.Hashes) > 0 {
		text += " HASHED (" + quoteTexts(s.Hashes) + ")"
	}
	if t.Protected {
		text += " PROTECTED"
	}
	return text
}

// quoteTexts returns a list of SQL strings.
func quoteTexts(texts []string) string {
	escape := strings.NewReplacer(`'`, `''`, `\`, `\\`)
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = "'" + escape.Replace(text) + "'"
	}
	return strings.Join(quoted, ", ")
}
