package bind

import (
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Principal identifies the user who runs a statement.
type Principal struct {
	Name  string
	Roles []string
}

// Access describes a principal's rights on one table. RowFilter and Masks refer to the table's columns by ordinal.
type Access struct {
	Visible   bool                 // false: the table does not exist for this principal
	RowFilter expr.Expr            // BOOLEAN, nil for all rows
	Masks     map[uint32]expr.Expr // replacement values by column ID
	MaxBytes  int64                // limit on a scan's estimated bytes; 0 for none
	ReadOnly  bool                 // statements may not change its rows
}

// Policy decides a principal's access to a table. It must be safe for concurrent use.
type Policy interface {
	Access(p Principal, t *schema.Table) (Access, error)
}

// AllowAll is the default Policy.
type AllowAll struct{}

// Access allows everything.
func (AllowAll) Access(Principal, *schema.Table) (Access, error) { return Access{Visible: true}, nil }
