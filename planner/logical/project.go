package logical

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// AddColumn appends an output column. It is for projections under construction: finished nodes are immutable.
func (n *Project) AddColumn(e expr.Expr, name string) {
	n.Exprs = append(n.Exprs, e)
	n.Names = append(n.Names, name)
}

// Identity returns a projection of all columns of n, for the caller to modify.
func Identity(n Node) *Project {
	p := &Project{Input: n}
	for i, f := range n.Fields() {
		p.Exprs = append(p.Exprs, &expr.Column{Index: i, Name: f.Name, Typ: f.Type})
		p.Names = append(p.Names, f.Name)
	}
	return p
}

// ColumnRefs returns a reference to each output column of n.
func ColumnRefs(n Node) []expr.Expr { return Identity(n).Exprs }

// SelectColumns projects n onto the listed columns.
func SelectColumns(n Node, columns []int) *Project {
	all := Identity(n)
	out := &Project{Input: n}
	for _, c := range columns {
		out.AddColumn(all.Exprs[c], all.Names[c])
	}
	return out
}

// PrependNulls returns the rows of right, preceded by a NULL for each field of left.
func PrependNulls(left []batch.Field, right Node) Node {
	out := &Project{Input: right}
	all := Identity(right)
	for _, f := range left {
		out.AddColumn(&expr.Literal{Value: schema.NullValue(f.Type)}, f.Name)
	}
	out.Exprs = append(out.Exprs, all.Exprs...)
	out.Names = append(out.Names, all.Names...)
	return out
}

// appendNulls returns the rows of left, followed by a NULL for each field of right.
func appendNulls(left Node, right []batch.Field) Node {
	out := Identity(left)
	for _, f := range right {
		out.AddColumn(&expr.Literal{Value: schema.NullValue(f.Type)}, f.Name)
	}
	return out
}

// PassesThrough reports whether every column of p is the input column with the same ordinal.
func PassesThrough(p *Project) bool {
	for i, e := range p.Exprs {
		if c, ok := e.(*expr.Column); !ok || c.Index != i {
			return false
		}
	}
	return true
}

// Ordinals returns n consecutive ordinals starting at from.
func Ordinals(from, n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = from + i
	}
	return out
}
