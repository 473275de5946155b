package bind

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	raftcatalog "github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Access describes what the principal may read of one table. RowFilter and Masks refer to columns by ordinal, with the
// virtual columns after the stored ones. They must not fail or warn for any row.
type Access struct {
	Visible   bool                 // false: the table does not exist for this principal
	Refusal   error                // why a visible table cannot be read
	RowFilter expr.Expr            // BOOLEAN, nil for all rows
	Hidden    map[uint32]bool      // by column ID
	Masks     map[uint32]expr.Expr // replacement values by column ID
	MaskNames map[uint32]string    // such as YEAR, for warnings; none for a hash in all rows
	Warning   string               // for every statement that reads the table

	Hashes     map[uint32]string // for the masks that give hashes; equal if the values can be compared
	AsList     bool              // a row policy reads the table, and shows nobody its values
	Conditions *Conditions       // from which RowFilter and Masks have the SQL of policies; may be nil

	// Subject is the value of _subject, or nil if the principal may not read that. SubjectMask names its mask.
	Subject     expr.Expr
	SubjectMask string

	OptOuts    *schema.Table // the platform's opt-out list, if RowFilter obeys it
	Rewritable bool          // nothing else is hidden, so the table's manager may still change its rows
}

// Whole reports whether every value of the table may be read.
func (a Access) Whole() bool {
	return a.Visible && a.Refusal == nil && a.RowFilter == nil && len(a.Hidden)+len(a.Masks) == 0
}

// withMasksOnNumbers keeps the statement from reading signs in the conditions of masks, which row policies give.
func (a Access) withMasksOnNumbers(t *schema.Table) Access {
	if !slices.ContainsFunc(t.Columns, t.IsCompanion) {
		return a
	}
	a.Masks = maps.Clone(a.Masks)
	for id, mask := range a.Masks {
		a.Masks[id] = reported.OnNumbers(mask, t)
	}
	if a.Subject != nil {
		a.Subject = reported.OnNumbers(a.Subject, t)
	}
	return a
}

// describe returns a definition for display, with the columns and types that the principal's queries see.
func (a Access) describe(t *schema.Table) *schema.Table {
	t = raftcatalog.Shown(t)
	if a.Whole() {
		return t
	}

	out := *t
	out.Columns, out.Attached = nil, schema.Attachment{}
	for _, c := range t.Columns {
		if mask, ok := a.Masks[c.ID]; ok {
			c.Type, c.ColumnTraits = mask.Type(), schema.ColumnTraits{}
		}
		if !a.Hidden[c.ID] {
			out.Columns = append(out.Columns, c)
		}
	}

	concealed := func(id uint32) bool { return a.Hidden[id] || a.Masks[id] != nil }
	if slices.ContainsFunc(t.Key.UsedIDs(), concealed) {
		out.Key = schema.Key{}
	}
	out.SortBy = slices.DeleteFunc(slices.Clone(t.SortBy), concealed)
	out.PartitionBy = slices.DeleteFunc(slices.Clone(t.PartitionBy), func(p schema.Transform) bool {
		return concealed(p.Column)
	})
	return &out
}

// warnOfMask keeps a masked value from passing for the real one: under YEAR, WHERE MONTH(born) = 5 finds nobody.
func warnOfMask(report *diag.Reporter, c scopeColumn, p sqlparse.Pos) {
	if c.mask != "" {
		report.WarnOnce(p, "masked-column",
			fmt.Sprintf("column %q is masked (%s), in conditions and aggregates too", c.name, c.mask))
	}
}

// Policy decides what one principal may read.
type Policy interface {
	Access(t *schema.Table) Access
	View(v *schema.Table) ViewAccess
	// Past returns the policy for an earlier version that the principal has chosen.
	Past(index uint64) Policy
	// Databases lists those that the principal sees, without information_schema.
	Databases() []string
	// IsStudyDatabase reports whether a database is a study's.
	IsStudyDatabase(name string) bool
	// Offering returns the policy within the study of a database if that offers a table or view of assay, or else nil.
	Offering(database, name string) Policy
	// Function returns the stored function with a name of the catalog, or nil if the principal may call none.
	Function(name string) (*StoredFunction, error)
}

// ViewAccess describes how the principal may read one view.
type ViewAccess struct {
	Visible bool // a view that is read with the reader's rights also needs visible tables
	Refusal error
	Manages bool   // it may see the view even if that no longer binds, so that its tables are unknown
	Reader  Policy // for the view's query
	Author  Policy

	// Conceal, unless nil, hides what the reader must not see in the rows of a view that has its owner's rights.
	Conceal func(logical.Node) (logical.Node, error)
}

// allowAll is the default Policy.
type allowAll struct{}

func (allowAll) Access(*schema.Table) Access { return Access{Visible: true} }

func (p allowAll) View(*schema.Table) ViewAccess {
	return ViewAccess{Visible: true, Manages: true, Reader: p, Author: p}
}

func (p allowAll) Past(uint64) Policy { return p }

func (allowAll) Databases() []string { return []string{schema.DefaultDatabase} }

func (allowAll) IsStudyDatabase(string) bool { return false }

func (allowAll) Offering(string, string) Policy { return nil }

func (allowAll) Function(string) (*StoredFunction, error) { return nil, nil }
