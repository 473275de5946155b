package permit

import (
	"time"

	"github.com/assaydb/assay/raft/access"
)

// HidesDatabaseOf reports whether a table's name is that of a database in which the caller has no right, or of a
// dropped one. The table need not exist.
func (c Caller) HidesDatabaseOf(table string) bool {
	if _, exists := c.snap.Table(table); !exists && c.snap.NamesUnknownDatabase(table) {
		return c.Can(access.Administer) != nil
	}
	return !c.SeesDatabase(c.snap, c.snap.DatabaseOf(table))
}

// Excludes reports whether a name belongs to a database other than assay, and the caller may not learn of such a table
// there, whether it exists or not. That also holds for operators, who know the names of all tables of assay.
func (c Caller) Excludes(table string) bool {
	database := c.snap.DatabaseOf(table)
	if database == "" {
		return c.HidesDatabaseOf(table)
	}
	_, err := c.target(table)
	return err != nil
}

// ExcludesSince is Excludes for work that began at a time, perhaps in an earlier database of the same name.
func (c Caller) ExcludesSince(table string, began time.Time) bool {
	d, _, err := c.snap.Database(c.snap.DatabaseOf(table))
	mayBeAnother := err != nil || d.CreatedAt > max(0, began.UnixMicro())
	return c.Excludes(table) || mayBeAnother && c.Can(access.Administer) != nil
}

// TableName returns the catalog's name for a table that a request may name with the database assay.
func (c Caller) TableName(name string) string { return c.snap.TrimDefaultDatabase(name) }
