package sqlparse

// Statement is one of *Explain, *Show, *Use, *Set, *Prepare, *Execute, *Deallocate, *CreateTable, *AlterTable,
// *DropTable, *CreateView, *DropView, *Insert, *Delete, *Update, or a Query.
type Statement interface{ statement() }

// Query is a statement that returns rows: *Select, *SetOperation or *Rows.
type Query interface {
	Statement
	query()
}

// Expr is a scalar expression as written, neither resolved nor typed.
type Expr interface{ Position() Pos }

// OrderItem is one element of ORDER BY.
type OrderItem struct {
	Expr  Expr
	Desc  bool
	Nulls NullOrder

	Implied bool // not written; it only makes the result repeatable
}

// NullOrder says where NULLs go.
type NullOrder uint8

// The NULL orders. By default NULL sorts before every value.
const (
	NullsDefault NullOrder = iota
	NullsFirst
	NullsLast
)

// Limit is LIMIT and OFFSET.
type Limit struct{ Count, Offset Expr }

// spanOf returns the range that covers the expressions, which must be in source order.
func spanOf(list []Expr) Pos {
	var out Pos
	for _, e := range list {
		p := e.Position()
		switch {
		case !p.Known():
		case !out.Known():
			out = p
		case p.Offset+p.Length > out.Offset+out.Length:
			out.Length = p.Offset + p.Length - out.Offset
		}
	}
	return out
}
