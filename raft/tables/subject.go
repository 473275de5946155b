package tables

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// Subject is a schema.Subject with names in place of column IDs. The zero value means none.
type Subject struct {
	Column       string
	PerSource    bool
	SourceColumn string
	Hashes       []string
}

// SubjectOf returns the subject of a table. It returns nil if there is none, or if t was cut down to the columns that
// somebody sees and lacks it.
func SubjectOf(t *schema.Table) *Subject {
	at := t.ColumnByID(t.Subject.Column)
	if !t.HasSubject() || at < 0 {
		return nil
	}

	s := &Subject{Column: t.Columns[at].Name, PerSource: t.Subject.PerSource, Hashes: t.Subject.HashLabels()}
	if at := t.ColumnByID(t.Subject.SourceColumn); t.Subject.SourceColumn != 0 && at >= 0 {
		s.SourceColumn = t.Columns[at].Name
	}
	return s
}

// SetSubject gives t, whose columns must have IDs, a subject or takes it away. Only an administrator may replace one,
// since that can put rows beyond the reach of an erasure. A column that stays the subject keeps its hash labels.
func SetSubject(t *schema.Table, s Subject, administrator bool) error {
	if err := t.CheckNotAttached("nobody can be erased from it, and it cannot have a subject"); err != nil {
		return err
	}
	next, err := s.resolve(t)
	if err != nil {
		return err
	}

	if next.Column == t.Subject.Column {
		next.Hashes = t.Subject.Hashes
		if next.PerSource && next.SourceColumn == 0 && t.Carries(t.Subject.SourceColumn) {
			next.SourceColumn = t.Subject.SourceColumn
		}
	}
	if t.HasSubject() && next != t.Subject && !administrator {
		e := errs.New(errs.Denied, "subject-fixed", "only an administrator can change or drop the subject of table %q",
			t.Name).WithHint("erasures find a person's rows by it")
		e.MySQL = 1142
		return e
	}
	if t.Protected && t.HasSubject() && !t.Carries(t.Subject.Column) && next.Column != 0 &&
		next.Column != t.Subject.Column {
		return errs.New(errs.Conflict, "table-protected", "table %q is protected, and its readers would see the "+
			"present subject in clear", t.Name).WithHint("revoke their grants, and run ALTER TABLE ... UNSET SUBJECT")
	}
	t.Subject = next.WithHashLabels(s.Hashes...)
	if t.HasSubject() {
		t.Cleared = ""
	}
	return nil
}

// SetNoSubject records that the present columns of a table name no patients, whatever they are called.
func SetNoSubject(t *schema.Table) error {
	if t.HasSubject() {
		return errs.New(errs.Conflict, "subject-fixed", "table %q has a subject", t.Name).
			WithHint("if that is wrong, an administrator first runs ALTER TABLE ... UNSET SUBJECT")
	}
	t.ClearColumns(word.PersonalColumns(t, word.TraceOf)...)
	return nil
}

func (s Subject) resolve(t *schema.Table) (out schema.Subject, err error) {
	if s.Column == "" && !s.PerSource && s.SourceColumn == "" && len(s.Hashes) == 0 {
		return out, nil
	}
	find := func(name string) (schema.Column, error) {
		if at := t.Column(name); at >= 0 {
			return t.Columns[at], nil
		}
		return schema.Column{}, errs.New(errs.Meaning, "unknown-column", "table %q has no column %q", t.Name, name)
	}

	identifier, err := find(s.Column)
	out = schema.Subject{Column: identifier.ID, PerSource: s.PerSource || s.SourceColumn != ""}
	if err != nil || s.SourceColumn == "" || s.SourceColumn == schema.VirtualSource {
		return out, err
	}

	source, err := find(s.SourceColumn)
	if err == nil && (source.ID == identifier.ID || source.Type.Kind != schema.Varchar) {
		err = errs.New(errs.Meaning, "bad-subject", "column %q cannot hold the sources of table %q",
			source.Name, t.Name).WithHint("name a text column other than the subject")
	}
	out.SourceColumn = source.ID
	return out, err
}

// SetProtected switches the protection of t, whose columns must have IDs. Only an administrator may switch it off.
func SetProtected(t *schema.Table, on, administrator bool) error {
	switch {
	case on == t.Protected:
	case on && !t.HasSubject():
		return errs.New(errs.Meaning, "no-subject", "table %q cannot be protected without a subject", t.Name).
			WithHint("name the column that identifies its patients: SUBJECT (column), with PER SOURCE if each " +
				"hospital has its own numbers")
	case !on && !administrator:
		e := errs.New(errs.Denied, "table-protected", "only an administrator can end the protection of table %q",
			t.Name)
		e.MySQL = 1142
		return e
	}
	t.SetProtected(on)
	return nil
}
