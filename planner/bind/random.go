package bind

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// RAND is bound as a pure function of a seed and a key that identifies the row (see expr.RandomDraw). No later stage
// has to know of it: however often a plan evaluates a call, as in the two halves of a FULL JOIN, in two references to a
// CTE, or in the queries of an UPDATE, a row gets the same number. Without an argument the seed is secret, and differs
// for each statement and each call in its text.

// seedAt returns the seed for a call, a view or a function at a position of the statement's text.
func (st *statement) seedAt(p sqlparse.Pos) uint64 {
	return xxh3.HashSeed(binary.AppendVarint(nil, int64(p.Offset)), st.seed)
}

// bindRandom binds RAND(), RAND(seed) and RANDOM().
func (b *exprBinder) bindRandom(c clause, e *sqlparse.Call) (expr.Expr, error) {
	if len(e.Args) > 1 {
		return nil, errs.New(errs.Meaning, "bad-arguments", "RAND takes at most 1 argument, not %d", len(e.Args)).
			WithHint("write FLOOR(low + RAND() * (high - low + 1)) for a whole number")
	}
	b.totals.markVolatile()

	oneRow := len(c.scope.cols) == 0
	seed, seeded := literal.Int(int64(b.seedAt(e.Pos))), len(e.Args) == 1
	if seeded {
		x, err := b.bindExpr(c, e.Args[0])
		if err != nil {
			return nil, err
		}
		if seed = b.fold(x); oneRow || len(expr.Columns(seed)) > 0 { // MySQL then starts anew in each row
			return expr.NewCall(expr.FirstDraw, seed)
		}
		if seed, err = expr.NewCall("coalesce", seed, literal.Int(0)); err != nil {
			return nil, err
		}
	}

	c.scope.random = &e.Pos
	switch {
	case oneRow:
		return expr.NewCall(expr.RandomDraw, seed, literal.Int(0))
	case c.scope.rowKey == nil:
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "misplaced-random", 1235, "not supported: RAND in %s", c.name).
			WithHint("use it in WHERE, or select it in a query in FROM")
	}

	key, err := c.scope.rowKey(seeded)
	if err != nil {
		return nil, err
	}
	return expr.NewCall(expr.RandomDraw, seed, key)
}

// errCorrelatedRandom refuses what would give every case the same control, since a row has only one number.
func (st *statement) errCorrelatedRandom(p sqlparse.Pos) error {
	return st.report.Errorf(p, errs.Meaning, "misplaced-random", 1235,
		"not supported: RAND in a correlated subquery, where it would draw the same numbers for every outer row").
		WithHint("join the tables, and write QUALIFY ROW_NUMBER() OVER (PARTITION BY cases.id ORDER BY RAND()) = 1")
}

// rowKey returns a column that identifies the rows of FROM, which the first call adds to the plan.
func (s *selectBinder) rowKey(seeded bool) (expr.Expr, error) {
	if key := s.rowKeys[seeded]; key != nil {
		return key, nil
	}

	keyer := &rowKeyer{totals: s.totals, salt: literal.Int(int64(s.seed))}
	identify := keyer.identify
	if seeded {
		keyer.salt = literal.Int(0)
		if hidesRows(s.node) { // who knows the seed could work out a row's position, and so count the hidden rows
			identify = keyer.byContent
		}
	}

	s.node = identify(s.node)
	if s.rowKeys == nil {
		s.rowKeys = map[bool]expr.Expr{}
	}
	s.rowKeys[seeded] = lastColumn(s.node)
	return s.rowKeys[seeded], keyer.err
}

// isRowKey reports whether an input column is one that rowKey has added.
func (s *selectBinder) isRowKey(c *expr.Column) bool {
	return expr.Equal(c, s.rowKeys[false]) || expr.Equal(c, s.rowKeys[true])
}

func drawsRandom(e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	return ok && c.Name == expr.RandomDraw || slices.ContainsFunc(e.Args(), drawsRandom)
}

// drawForEachResult makes RAND beside a function that returns rows differ with their row number.
func (s *selectBinder) drawForEachResult(e, rowNumber expr.Expr) expr.Expr {
	return logical.ReplaceExpr(e, func(x expr.Expr) (expr.Expr, bool) {
		if slices.ContainsFunc(s.keys, func(key expr.Expr) bool { return expr.Equal(key, x) }) {
			return x, true
		}
		c, ok := x.(*expr.Call)
		if !ok || c.Name != expr.RandomDraw {
			return nil, false
		}
		return &expr.Call{Name: c.Name, Operands: []expr.Expr{c.Operands[0], keyOf(c, rowNumber)}, Typ: c.Typ}, true
	})
}

// keyOfGroups returns the key of a node whose rows differ in their first columns.
func keyOfGroups(n logical.Node, columns int) expr.Expr {
	return keyOf(append(logical.ColumnRefs(n)[:columns], literal.Int(0))...)
}

func keyOf(values ...expr.Expr) expr.Expr {
	return &expr.Call{Name: expr.RowKey, Operands: values, Typ: schema.TypeInt64}
}

func hidesRows(n logical.Node) bool {
	scan, isScan := n.(*logical.Scan)
	_, isBarrier := n.(*logical.Barrier)
	return isScan && scan.RowFilter != nil || isBarrier || slices.ContainsFunc(n.Inputs(), hidesRows)
}

func lastColumn(n logical.Node) expr.Expr {
	columns := logical.ColumnRefs(n)
	return columns[len(columns)-1]
}

// rowKeyer appends to a plan a column that tells its rows apart, and is the same however the plan is run.
type rowKeyer struct {
	totals *statementTotals
	salt   expr.Expr // keeps an order by the key from revealing positions
	err    error
}

func (k *rowKeyer) identify(n logical.Node) logical.Node {
	width := len(n.Fields())
	switch n := n.(type) {
	case *logical.Scan:
		return k.byPosition(n)
	case *logical.Filter, *logical.Barrier:
		return logical.MapInputs(n, k.identify)
	case *logical.Project:
		out := &logical.Project{Input: k.identify(n.Input), Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
		out.AddColumn(lastColumn(out.Input), expr.RowKey)
		return out
	case *logical.Aggregate:
		return withKey(n, logical.Ordinals(0, width), keyOfGroups(n, n.FirstCallColumn()))
	case *logical.Distinct:
		return withKey(n, logical.Ordinals(0, width), keyOfGroups(n, width))
	case *logical.Window:
		at, out := width-len(n.Calls), n.WithInput(k.identify(n.Input))
		return withKey(out, slices.Delete(logical.Ordinals(0, width+1), at, at+1), logical.ColumnRefs(out)[at])
	case *logical.Generate:
		out := n.WithInput(k.identify(n.Input))
		return withKey(out, logical.Ordinals(0, width), keyOf(logical.ColumnRefs(out)[0], lastColumn(out)))
	case *logical.Join:
		return k.byBothSides(n)
	case *logical.Union:
		out := &logical.Union{}
		for i, branch := range n.Branches {
			branch = k.identify(branch)
			key := keyOf(literal.Int(int64(i)), lastColumn(branch))
			out.Branches = append(out.Branches, withKey(branch, logical.Ordinals(0, width), key))
		}
		return out
	}
	return k.byContent(n)
}

func withKey(n logical.Node, columns []int, key expr.Expr) logical.Node {
	out := logical.SelectColumns(n, columns)
	out.AddColumn(key, expr.RowKey)
	return out
}

// byPosition uses the segment and the row in it, which stay the same until segments are merged.
func (k *rowKeyer) byPosition(n *logical.Scan) logical.Node {
	scan := *n
	if !slices.Contains(n.Columns, schema.RowPositionID) {
		scan.Columns, scan.Output = append(slices.Clip(n.Columns), schema.RowPositionID), n.Output+1
	}
	if a, ok := k.totals.scans[n]; ok {
		k.totals.scans[&scan] = a
	}

	row, err := expr.NewCall("%", lastColumn(&scan), literal.Int(positionRows))
	if err != nil {
		k.err, row = err, k.salt
	}
	segment := logical.ColumnRefs(n)[slices.Index(n.Columns, schema.VirtualSegmentID)]
	return withKey(&scan, logical.Ordinals(0, n.Output), keyOf(k.salt, segment, row))
}

func (k *rowKeyer) byBothSides(n *logical.Join) logical.Node {
	out, left := *n, len(n.Left.Fields())
	out.Left = k.identify(n.Left)
	if n.On != nil {
		out.On = expr.Remap(n.On, func(c int) int {
			if c >= left && c < decorrelate.SubqueryBase {
				return c + 1
			}
			return c
		})
	}
	if !n.Kind.OutputsRight() {
		return &out
	}

	out.Right = k.identify(n.Right)
	columns := slices.Delete(logical.Ordinals(0, len(n.Fields())+1), left, left+1)
	return withKey(&out, columns, keyOf(logical.ColumnRefs(&out)[left], lastColumn(&out)))
}

// byContent uses all values of a row, and its number among its duplicates. That takes a sort.
func (k *rowKeyer) byContent(n logical.Node) logical.Node {
	numbered, err := numberDuplicates(n)
	if err != nil {
		k.err = err
		return n
	}
	key := keyOf(append(logical.ColumnRefs(numbered), k.salt)...)
	return withKey(numbered, logical.Ordinals(0, len(n.Fields())), key)
}
