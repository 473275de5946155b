package schema

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/subject"
)

// Subject says which column identifies the person whom a row is about. It is zero for a table without one.
type Subject struct {
	Column    uint32 `json:"column"`
	PerSource bool   `json:"per_source,omitempty"` // two sources may give the same identifier to different people

	// SourceColumn holds each row's source in a table that was made from another. If it is 0, _source does.
	SourceColumn uint32 `json:"source_column,omitempty"`
	// Hashes lists the labels of the HASH masks through which identifiers were copied. JSON keeps Traits comparable.
	Hashes string `json:"hashes,omitempty"`
}

// VirtualSubject names the key of a row's person in SQL, unless a stored column has that name. Unlike the other virtual
// columns it is computed for each reader, so no scan knows it.
const VirtualSubject = "_subject"

// SourceID returns the ID of the stored or virtual column that has each row's source.
func (s Subject) SourceID() uint32 { return cmp.Or(s.SourceColumn, VirtualSourceID) }

// IsPseudonymous reports whether the subject column has received pseudonyms.
func (s Subject) IsPseudonymous() bool {
	return slices.ContainsFunc(s.HashLabels(), func(label string) bool { return label != subject.KeyLabel })
}

// WithSubjectOf returns an earlier version of a table with the subject that it has today, or without any if that
// column did not exist then. A rename keeps a column's ID, and a retype its name. today may be nil.
func (t *Table) WithSubjectOf(today *Table) *Table {
	if today == nil || !today.HasSubject() || today.Subject == t.Subject {
		return t
	}
	then := func(id uint32) uint32 {
		if id == 0 || t.ColumnByID(id) >= 0 {
			return id
		}
		if at := t.Column(today.Columns[today.ColumnByID(id)].Name); at >= 0 {
			return t.Columns[at].ID
		}
		return 0
	}

	out := *t
	out.Subject = today.Subject
	out.Subject.Column, out.Subject.SourceColumn = then(today.Subject.Column), then(today.Subject.SourceColumn)
	if !out.HasSubject() {
		out.Subject = Subject{}
	}
	return &out
}

// HasSubject reports whether the table names its subject column.
func (t *Table) HasSubject() bool { return t.Subject.Column != 0 }

// HashLabels returns the labels in Hashes. That of a plain HASH is empty.
func (s Subject) HashLabels() (labels []string) {
	decodeTrait(s.Hashes, &labels)
	return labels
}

// WithHashLabels returns s with further labels.
func (s Subject) WithHashLabels(more ...string) Subject {
	if len(more) > 0 {
		labels := append(s.HashLabels(), more...)
		slices.Sort(labels)
		text, _ := json.Marshal(slices.Compact(labels)) // cannot fail for strings
		s.Hashes = string(text)
	}
	return s
}

// Identifies reports whether a column holds identifiers: it is the subject column, or the companion with the cells that
// its type cannot hold.
func (t *Table) Identifies(column uint32) bool {
	if !t.HasSubject() || t.ColumnByID(t.Subject.Column) < 0 {
		return false
	}
	text := t.Companion(t.ColumnByID(t.Subject.Column), TextRole)
	return column == t.Subject.Column || text >= 0 && t.Columns[text].ID == column
}

func (t *Table) validateSubject() error {
	if t.Subject == (Subject{}) {
		return nil
	}
	bad := func(format string, args ...any) *errs.Error {
		return errs.New(errs.Meaning, "bad-subject", format, args...)
	}

	at := t.ColumnByID(t.Subject.Column)
	if at < 0 || t.Subject.SourceColumn != 0 && t.ColumnByID(t.Subject.SourceColumn) < 0 {
		return bad("table %q needs the columns that identify its subject", t.Name).
			WithHint("name another subject, or run ALTER TABLE ... UNSET SUBJECT first")
	}
	c := t.Columns[at]
	if !c.Type.HoldsIdentifiers() || t.IsCompanion(c) {
		return bad("column %q of type %s cannot identify the subject of table %q", c.Name, c.Type, t.Name).
			WithHint("a subject column holds text or exact numbers; retype it to VARCHAR")
	}
	reveals := func(p Transform) bool { return p.Kind != Bucket && t.Identifies(p.Column) }
	if slices.ContainsFunc(t.PartitionBy, reveals) {
		return bad("table %q is partitioned by %q, so its identifiers would be in the catalog and in paths",
			t.Name, c.Name).WithHint("partition by bucket(16, %s) instead", c.Name)
	}
	return nil
}

// HoldsIdentifiers reports whether a subject column may have the type.
func (t Type) HoldsIdentifiers() bool { return t.Kind == Varchar || t.IsExact() }
