package physical

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// sourceKey describes a value that, unless it is NULL, determines the source from whose segments its row comes. Rows
// with equal values therefore meet in a task that scans the whole source. The zero value describes any other value.
//
// It is derived from the plan's expressions, not from what tables declare. So it holds through views and masks, and
// never for a copy, whose patients have their source in a stored column.
type sourceKey struct {
	kind  keyKind
	nulls nullPlace
	share float64 // of the rows in which it is NULL, as far as is known
}

// keyKind says how a value names its source. Equal values of different kinds mean nothing: H1/P7 may be a source too.
type keyKind uint8

const (
	noSourceKey keyKind = iota
	sourceName          // _source
	personKey           // a key such as H1/P7, or any pseudonym of one
)

// nullPlace says where the rows are in which a sourceKey is NULL.
type nullPlace uint8

const (
	inNoTask nullPlace = iota
	inLastTask
	inAnyTask
)

// sourceKeyOf traces an output column of n to the scans of its stage.
func (b *builder) sourceKeyOf(n fragment.Node, column int) sourceKey {
	traced := tracedColumn{n, column}
	key, known := b.sourceKeys[traced] // or nested CASEs would take exponential time
	if !known {
		key = b.traceSourceKey(n, column)
		b.sourceKeys[traced] = key
	}
	return key
}

type tracedColumn struct {
	node   fragment.Node
	column int
}

func (b *builder) traceSourceKey(n fragment.Node, column int) sourceKey {
	switch n := n.(type) {
	case *fragment.Scan:
		if n.Columns[column] == schema.VirtualSourceID {
			return sourceKey{kind: sourceName}
		}
	case *fragment.Filter:
		return b.sourceKeyOf(n.Input, column)
	case *fragment.Project:
		return b.sourceKeyOver(n.Input, n.Exprs[column])
	case *fragment.Aggregate:
		if column < len(n.Keys) {
			return b.sourceKeyOf(n.Input, n.Keys[column])
		}
	case *fragment.Window:
		if column < len(n.Input.Fields()) {
			return b.sourceKeyOf(n.Input, column)
		}
	case *fragment.Generate:
		if generated := len(tablefunc.Fields(n.Calls, nil)); column >= generated {
			return b.sourceKeyOf(n.Input, column-generated+tablefunc.Arity(n.Calls))
		}
	case *fragment.SetAside:
		if n.IsKey(column) { // the rows that move take their other columns away from their sources
			key := b.sourceKeyOf(n.Input, column)
			key.nulls = inLastTask
			return key
		}
	case *fragment.HashJoin:
		return b.sourceKeyOfJoin(n, column)
	case *fragment.Receive:
		if b.readsInPlace(n) {
			return b.sourceKeyOf(b.stages[n.Stage].Root, column)
		}
	}
	return sourceKey{}
}

// readsInPlace reports whether r reads a common subplan whose rows are neither gathered nor broadcast.
func (b *builder) readsInPlace(r *fragment.Receive) bool {
	return b.readers[r.Stage] != nil && b.stages[r.Stage].Output.Kind == fragment.Hash
}

func (b *builder) sourceKeyOfJoin(n *fragment.HashJoin, column int) sourceKey {
	width := len(n.Probe.Fields())
	if column < width {
		return b.sourceKeyOf(n.Probe, column)
	}
	if !n.Colocated {
		return sourceKey{}
	}

	key := b.sourceKeyOf(n.Build, column-width)
	if n.Kind != fragment.InnerJoin {
		key.nulls, key.share = inAnyTask, 1
	}
	return key
}

// sourceKeyOver is sourceKeyOf for an expression over the columns of in.
func (b *builder) sourceKeyOver(in fragment.Node, e expr.Expr) sourceKey {
	switch e := e.(type) {
	case *expr.Column:
		return b.sourceKeyOf(in, e.Index)
	case *expr.Case:
		return b.sourceKeyOfChoice(in, append([]expr.Expr{e.Else}, e.Thens...))
	case *expr.Call:
		return b.sourceKeyOfCall(in, e)
	}
	return sourceKey{}
}

func (b *builder) sourceKeyOfCall(in fragment.Node, e *expr.Call) sourceKey {
	switch {
	case e.Name == "if":
		return b.sourceKeyOfChoice(in, e.Operands[1:])
	case e.Name == expr.KeyedHash && isLiteral(e.Operands[1]) && !isNull(e.Operands[1]):
		if key := b.sourceKeyOver(in, e.Operands[0]); key.kind == personKey {
			return key
		}
	case e.Name == expr.SubjectKey && len(e.Operands) == 2:
		// A NULL source would count as the empty one.
		if source := b.sourceKeyOver(in, e.Operands[1]); source.kind != sourceName || source.nulls != inNoTask {
			break
		}
		key := sourceKey{kind: personKey, nulls: inAnyTask}
		if columns := expr.Columns(e.Operands[0]); len(columns) == 1 {
			stats, _ := b.columnStats(in, columns[0])
			key.share = stats.Nulls
		}
		return key
	}
	return sourceKey{}
}

// sourceKeyOfChoice describes a value that is one of several, as _subject is for a reader whose roles show it in
// different forms.
func (b *builder) sourceKeyOfChoice(in fragment.Node, choices []expr.Expr) sourceKey {
	out, forms := sourceKey{nulls: inAnyTask}, 0
	for _, e := range choices {
		if isNull(e) {
			continue
		}
		key := b.sourceKeyOver(in, e)
		if key.kind == noSourceKey || forms > 0 && key.kind != out.kind {
			return sourceKey{}
		}
		out.kind, out.share = key.kind, max(out.share, key.share)
		forms++
	}

	if forms == 1 { // a condition, which few rows may meet
		out.share = 1
	}
	return out
}

func isNull(e expr.Expr) bool {
	l, ok := e.(*expr.Literal)
	return e == nil || ok && l.Value.Null
}
