package access

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// A table with a column such as patient_id or surname, but without a subject, would show its readers who its patients
// are, and no opt-out would reach it. Such a table awaits its subject: only its keepers read it until somebody has
// named that column, or said that there is none.

// traces caches word.TraceOf, which takes microseconds, for the decisions under one policy. It may be nil.
type traces struct{ byName sync.Map }

func (c *traces) of(name string) word.Trace {
	if c == nil {
		return word.TraceOf(name)
	}
	if known, ok := c.byName.Load(name); ok {
		return known.(word.Trace)
	}
	trace := word.TraceOf(name)
	c.byName.Store(name, trace)
	return trace
}

// personalColumns lists the columns by which a table seems to name patients. It is empty for a table whose patients
// are known by other means: by its subject, or by the tables from which it is computed.
func (c *traces) personalColumns(t *schema.Table) []string {
	if t.HasSubject() || t.HoldsProtected() || t.IsView() || catalog.IsComputed(t) {
		return nil
	}
	return word.PersonalColumns(t, c.of)
}

func (c *traces) awaitsSubject(t *schema.Table) bool {
	return t.LacksProtection() || len(c.personalColumns(t)) > 0
}

// PersonalColumns lists the columns by which a table without a subject seems to name patients.
func PersonalColumns(t *schema.Table) []string { return (*traces)(nil).personalColumns(t) }

// AwaitsSubject reports whether a table seems to name patients, and does not protect them.
func AwaitsSubject(t *schema.Table) bool { return (*traces)(nil).awaitsSubject(t) }

// AwaitsSubject is the function of that name, except that a study's database has the study's rules instead.
func (p *Policy) AwaitsSubject(t *schema.Table) bool {
	return p.StudyOf(t.Database) == nil && p.traces.awaitsSubject(t)
}

// isClosed reports whether grants on a table's whole database let only its keepers read it.
func (p *Policy) isClosed(t *schema.Table) bool { return t.IsClosed() || p.AwaitsSubject(t) }

// GuardedColumns names the columns that no statement passes on to readers by accident: those that a plain grant leaves
// closed, and the personal columns and comments of a table that awaits its subject.
func (p *Policy) GuardedColumns(snap *catalog.Snapshot, t *schema.Table) (names []string) {
	for _, c := range ClosedColumns(snap, t) {
		names = append(names, c.Name)
	}
	if !p.AwaitsSubject(t) {
		return names
	}
	for _, c := range t.Columns {
		if word.IsComment(c) || t.IsPersonal(c.ID) {
			names = append(names, c.Name)
		}
	}
	return append(names, p.traces.personalColumns(t)...)
}

// IsFigureOf reports whether a value of some type that is computed from a guarded column no longer shows its cells, as
// a year of birth or a mean weight does not.
func IsFigureOf(from schema.Column, to schema.Type) bool {
	return !to.IsText() && !to.IsTemporal() && (from.Type.IsTemporal() || word.TraceOf(from.Name) == word.NoTrace)
}

// checkNoStarOverPersonal refuses to grant a view that shows names or comments which its author has not asked for.
func checkNoStarOverPersonal(v *schema.Table) error {
	var unasked []string
	query := strings.ToLower(v.View.Query)
	for i, c := range v.Columns {
		c.Name = v.View.Names[i]
		trace := word.TraceOf(c.Name) // a subject's number gets its pseudonym
		isPersonal := trace == word.IdentityTrace || trace == word.ContactTrace || word.IsComment(c)
		if isPersonal && !strings.Contains(query, strings.ToLower(c.Name)) {
			unasked = append(unasked, c.Name)
		}
	}
	if len(unasked) == 0 {
		return nil
	}
	return errs.New(errs.Conflict, "view-reveals", "the * in view %q would show its readers %s, which may identify "+
		"a patient; nothing was changed", v.Name, strings.Join(unasked, ", ")).
		WithHint("list the columns that they need in the view's query")
}

var plainName = regexp.MustCompile(`^[A-Za-z]\w*$`)

// HintName returns a table's name for a statement that a message suggests. It is quoted only if it must be, because a
// shell would take the backticks for a command.
func HintName(t *schema.Table) string {
	if plainName.MatchString(t.LocalName()) && plainName.MatchString(t.DatabaseName()) {
		return t.Name
	}
	return sqlName(t)
}

// SubjectStatement returns the statement that most likely ends a table's wait for its subject.
func SubjectStatement(t *schema.Table) string {
	switch {
	case t.LacksProtection():
		return "ALTER TABLE " + HintName(t) + " SET PROTECTED"
	case t.IsAttached():
		return "ALTER TABLE " + HintName(t) + " SET SUBJECT NONE"
	}
	personal := PersonalColumns(t)
	at := slices.IndexFunc(personal, func(name string) bool { return word.TraceOf(name) == word.NumberTrace })
	column := "column"
	if at >= 0 {
		column = personal[at]
	}
	if !plainName.MatchString(column) {
		column = quoteName(column)
	}
	return fmt.Sprintf("ALTER TABLE %s SET SUBJECT (%s) PER SOURCE", HintName(t), column)
}

// ErrAwaitsSubject refuses to grant or to publish a table that awaits its subject.
func ErrAwaitsSubject(t *schema.Table) error {
	columns, statement := PersonalColumns(t), SubjectStatement(t)
	why := ""
	if len(columns) > 0 {
		why = fmt.Sprintf(" in the %s %s", plural.Pick(len(columns), "column", "columns"), strings.Join(columns, ", "))
	}
	e := errs.New(errs.Conflict, "subject-undecided", "table %q seems to name patients%s, and does not protect them; "+
		"nothing was changed", t.Name, cmp.Or(why, " in its subject"))

	switch {
	case t.LacksProtection():
		return e.WithHint("first run %s", statement)
	case t.IsAttached():
		return e.WithHint("external files cannot be protected, so load them or exclude those columns; if the table "+
			"is not about patients, run %s", statement)
	}
	return e.WithHint("first name the column of their numbers, as in %s; if the table is not about patients, run "+
		"ALTER TABLE %s SET SUBJECT NONE", statement, HintName(t))
}
