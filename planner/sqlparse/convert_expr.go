package sqlparse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *exprConverter) exprList(list []vt.Expr) []Expr {
	out := make([]Expr, len(list))
	for i, e := range list {
		out[i] = c.expr(e)
	}
	return out
}

// optional converts the non-nil expressions.
func (c *exprConverter) optional(list ...vt.Expr) []Expr {
	var out []Expr
	for _, e := range list {
		if e != nil {
			out = append(out, c.expr(e))
		}
	}
	return out
}

func (c *exprConverter) expr(e vt.Expr) Expr {
	out := c.operand(e)
	if call, ok := out.(*Call); ok && call.Name == "/" {
		call.Truncating = c.loc.src.Truncating
	}
	if c.loc.src.IsAthena() {
		markAthena(out)
	}
	return out
}

func (c *exprConverter) operand(e vt.Expr) Expr {
	switch n := e.(type) {
	case *vt.ColName:
		return c.columnRef(n)
	case *vt.Literal:
		return c.literal(n)
	case *vt.NullVal:
		return &Literal{Pos: c.loc.visit("null"), Kind: NullLiteral}
	case vt.BoolVal:
		if n {
			return &Literal{Pos: c.loc.visit("true"), Kind: TrueLiteral}
		}
		return &Literal{Pos: c.loc.visit("false"), Kind: FalseLiteral}
	case *vt.Argument:
		t, _ := c.loc.nextToken(":" + n.Name)
		p := &Param{Pos{Offset: t.Start, Length: t.End - t.Start}, n.Name}
		if at := slices.Index(c.loc.src.Placeholders, t.Start); at >= 0 {
			// number by source position, wherever the bridge moved it
			p.Name = strconv.Itoa(at + 1)
		}
		return p
	case *vt.Variable:
		return c.variable(n)
	case *vt.AssignmentExpr:
		return c.assignment(n)
	case *vt.IntroducerExpr:
		return c.expr(n.Expr)
	case *vt.CollateExpr:
		return c.collate(n)
	case vt.ValTuple:
		items := c.exprList(n)
		if len(items) == 1 {
			return items[0]
		}
		return &Tuple{spanOf(items), items}
	case *vt.Subquery:
		q := c.subquery(n.Select)
		return &Subquery{Pos: queryPos(q), Query: q}
	case *vt.ExistsExpr:
		p := c.loc.visit("exists")
		return &Subquery{Pos: p, Query: c.subquery(n.Subquery.Select), Exists: true}
	}
	return c.operator(e)
}

func (c *exprConverter) operator(e vt.Expr) Expr {
	switch n := e.(type) {
	case *vt.AndExpr:
		return c.logic(n, false)
	case *vt.OrExpr:
		return c.logic(n, true)
	case *vt.XorExpr:
		return c.binary("xor", n.Left, n.Right)
	case *vt.NotExpr:
		x := c.expr(n.Expr)
		return &Not{x.Position(), x}
	case *vt.BinaryExpr:
		return c.binary(binaryOp(n.Operator), n.Left, n.Right)
	case *vt.UnaryExpr:
		return c.unary(n)
	case *vt.ComparisonExpr:
		return c.comparison(n)
	case *vt.BetweenExpr:
		args := []Expr{c.expr(n.Left), c.expr(n.From), c.expr(n.To)}
		return negate(&Call{Pos: spanOf(args), Name: "between", Args: args, Operator: true}, !n.IsBetween)
	case *vt.IsExpr:
		return c.isTest(n)
	case *vt.CaseExpr:
		return c.caseExpr(n)
	case *vt.CastExpr:
		if n.Array {
			c.loc.unsupportedAt(c.loc.visit("array"), "CAST to an array", "write JSON_ARRAY(x)")
		}
		return c.cast("cast", n.Expr, n.Type)
	case *vt.ConvertExpr:
		return c.cast("convert", n.Expr, n.Type)
	case *vt.ConvertUsingExpr:
		c.loc.visit("convert")
		return c.expr(n.Expr)
	case *vt.IntervalDateExpr:
		return c.interval(n)
	}
	return c.function(e)
}

func (c *exprConverter) columnRef(n *vt.ColName) Expr {
	out := &Column{Database: n.Qualifier.Qualifier.String(), Table: n.Qualifier.Name.String(), Name: n.Name.String()}
	if out.Table != "" {
		c.loc.qualified(out.Database, out.Table)
	}
	out.Pos = c.loc.visit(out.Name)
	return out
}

func (c *exprConverter) literal(n *vt.Literal) Expr {
	l := &Literal{Text: n.Val}
	key := strings.ToLower(n.Val)
	switch n.Type {
	case vt.StrVal:
		l.Kind, key = StringLiteral, "'"+n.Val
	case vt.IntVal:
		l.Kind = IntegerLiteral
	case vt.DecimalVal:
		l.Kind = DecimalLiteral
	case vt.FloatVal:
		l.Kind = FloatLiteral
	case vt.HexVal:
		l.Kind, key = HexLiteral, "'"+n.Val
	case vt.HexNum:
		l.Kind, l.Text = HexNumberLiteral, n.Val[2:]
	case vt.BitNum:
		l.Kind = BitLiteral
		l.Text = strings.TrimPrefix(n.Val, "0b")
		key = "'" + strings.TrimPrefix(n.Val, "0b")
	case vt.DateVal:
		l.Kind, key = DateLiteral, "'"+n.Val
	case vt.TimeVal:
		l.Kind, key = TimeLiteral, "'"+n.Val
	case vt.TimestampVal:
		l.Kind, key = TimestampLiteral, "'"+n.Val
	default:
		c.loc.unsupportedAt(Pos{}, "this kind of literal", "")
	}

	t, ok := c.loc.nextToken(key)
	if !ok {
		t, ok = c.loc.nextToken(strings.TrimPrefix(key, "-"))
	}
	if ok {
		l.Pos = t.Pos()
		l.Quoted = c.loc.src.Text[t.Start] == '"'
	}
	return l
}

// collate converts x COLLATE name to a call with the name as a string.
func (c *exprConverter) collate(n *vt.CollateExpr) Expr {
	x := c.expr(n.Expr)
	name := &Literal{Pos: c.loc.visit(n.Collation), Kind: StringLiteral}
	name.Text = strings.ToLower(strings.Trim(n.Collation, "'"))
	return &Call{Pos: x.Position(), Name: "collate", Args: []Expr{x, name}, Operator: true}
}

// logic flattens a left-deep AND or OR chain without recursing along it.
func (c *exprConverter) logic(e vt.Expr, or bool) Expr {
	var rights []vt.Expr
	for {
		var l, r vt.Expr
		if n, ok := e.(*vt.AndExpr); ok && !or {
			l, r = n.Left, n.Right
		} else if n, ok := e.(*vt.OrExpr); ok && or {
			l, r = n.Left, n.Right
		} else {
			break
		}
		rights = append(rights, r)
		e = l
	}

	out := &Logic{Or: or, Operands: []Expr{c.expr(e)}}
	for i := len(rights) - 1; i >= 0; i-- {
		out.Operands = append(out.Operands, c.expr(rights[i]))
	}
	out.Pos = spanOf(out.Operands)
	return out
}

func (c *exprConverter) binary(op string, l, r vt.Expr) Expr {
	args := []Expr{c.expr(l), c.expr(r)}
	return &Call{Pos: spanOf(args), Name: op, Args: args, Operator: true}
}

func binaryOp(op vt.BinaryExprOperator) string {
	switch op {
	case vt.IntDivOp:
		return "div"
	case vt.ModOp:
		return "%"
	}
	return op.ToString()
}

func (c *exprConverter) unary(n *vt.UnaryExpr) Expr {
	x := c.expr(n.Expr)
	switch n.Operator {
	case vt.UPlusOp, vt.NStringOp:
		return x
	case vt.UMinusOp:
		if l, ok := x.(*Literal); ok && l.Kind >= IntegerLiteral && l.Kind <= FloatLiteral &&
			!strings.HasPrefix(l.Text, "-") {
			l.Text = "-" + l.Text
			return l
		}
		return &Call{Pos: x.Position(), Name: "-", Args: []Expr{x}, Operator: true}
	case vt.TildaOp:
		return &Call{Pos: x.Position(), Name: "~", Args: []Expr{x}, Operator: true}
	}
	return &Not{x.Position(), x}
}

func (c *exprConverter) comparison(n *vt.ComparisonExpr) Expr {
	left := c.expr(n.Left)
	if n.Modifier != vt.Missing {
		sub, _ := n.Right.(*vt.Subquery)
		q := &Quantified{Pos: left.Position(), Op: n.Operator.ToString(), All: n.Modifier == vt.All, Operand: left}
		if sub != nil {
			q.Query = c.subquery(sub.Select)
		}
		return q
	}
	if n.Operator == vt.InOp || n.Operator == vt.NotInOp {
		return c.inExpr(n, left)
	}

	args := []Expr{left, c.expr(n.Right)}
	if n.Escape != nil {
		args = append(args, c.expr(n.Escape))
	}
	name, not := comparisonOp(n.Operator)
	return forEachListed(args, func(args []Expr) Expr {
		return negate(&Call{Pos: spanOf(args), Name: name, Args: args, Operator: true}, not)
	})
}

func comparisonOp(op vt.ComparisonExprOperator) (name string, not bool) {
	switch op {
	case vt.NotEqualOp:
		return "<>", false
	case vt.LikeOp:
		return "like", false
	case vt.NotLikeOp:
		return "like", true
	case vt.RegexpOp:
		return "regexp", false
	case vt.NotRegexpOp:
		return "regexp", true
	}
	return op.ToString(), false
}

func (c *exprConverter) inExpr(n *vt.ComparisonExpr, left Expr) Expr {
	out := &In{Pos: left.Position(), Operand: left, Negate: n.Operator == vt.NotInOp}
	switch r := n.Right.(type) {
	case vt.ValTuple:
		out.List = c.exprList(r)
	case *vt.Subquery:
		out.Query = c.subquery(r.Select)
	default:
		c.loc.unsupportedAt(out.Pos, "this form of IN", "write IN (a, b)")
	}
	return out
}

func (c *exprConverter) isTest(n *vt.IsExpr) Expr {
	x := c.expr(n.Left)
	word := "null"
	switch n.Right {
	case vt.IsTrueOp, vt.IsNotTrueOp:
		word = "true"
	case vt.IsFalseOp, vt.IsNotFalseOp:
		word = "false"
	}
	c.loc.visit(word)
	not := n.Right == vt.IsNotNullOp || n.Right == vt.IsNotTrueOp || n.Right == vt.IsNotFalseOp
	return negate(&Call{Pos: x.Position(), Name: "is " + word, Args: []Expr{x}, Operator: true}, not)
}

func (c *exprConverter) caseExpr(n *vt.CaseExpr) Expr {
	out := &Case{Pos: c.loc.visit("case")}
	if n.Expr != nil {
		out.Operand = c.expr(n.Expr)
	}
	for _, w := range n.Whens {
		out.Whens = append(out.Whens, c.expr(w.Cond))
		out.Thens = append(out.Thens, c.expr(w.Val))
	}
	if n.Else != nil {
		out.Else = c.expr(n.Else)
	}
	return out
}

func (c *exprConverter) cast(name string, e vt.Expr, t *vt.ConvertType) Expr {
	p := c.loc.visit(name)
	out := c.castTo(c.expr(e), t)
	out.Pos = cmp.Or(p, out.Operand.Position()) // BINARY x has no such word
	return out
}

func (c *exprConverter) castTo(x Expr, t *vt.ConvertType) *Cast {
	out := &Cast{Operand: x, Type: strings.ToUpper(t.Type)}
	if t.Length != nil {
		out.Type += "(" + strconv.Itoa(*t.Length)
		if t.Scale != nil {
			out.Type += "," + strconv.Itoa(*t.Scale)
		}
		out.Type += ")"
	}
	return out
}

// variable converts a variable. In SET, a session variable may be written without @@.
func (c *exprConverter) variable(n *vt.Variable) *Variable {
	global, name := variableScope(n.Name.String())
	out := &Variable{Name: name, System: n.Scope != vt.VariableScope, Global: global || n.Scope == vt.GlobalScope}
	keys := []string{"@@" + name, name}
	if !out.System {
		out.Name, out.Global = n.Name.String(), false
		keys = []string{"@" + strings.ToLower(out.Name)}
	}

	for _, key := range keys {
		if t, ok := c.loc.nextToken(key); ok {
			out.Pos = t.Pos()
			break
		}
	}
	return out
}

func (c *exprConverter) orderBy(list vt.OrderBy) []OrderItem {
	var out []OrderItem
	for _, o := range list {
		item, x := OrderItem{Desc: o.Direction == vt.DescOrder}, o.Expr
		if n, ok := x.(*vt.FuncExpr); ok && len(n.Exprs) == 1 {
			switch markerName(n.Name.String()) {
			case "nulls first":
				item.Nulls = NullsFirst
			case "nulls last":
				item.Nulls = NullsLast
			}
			if item.Nulls != NullsDefault {
				c.loc.visit(n.Name.String())
				x = n.Exprs[0]
			}
		}
		if item.Nulls == NullsDefault && c.loc.src.IsAthena() {
			item.Nulls = NullsLast
		}
		item.Expr = c.expr(x)
		out = append(out, item)
	}
	return out
}

func (c *exprConverter) limitClause(n *vt.Limit) *Limit {
	if n == nil {
		return nil
	}
	l := &Limit{Count: c.expr(n.Rowcount)}
	if n.Offset != nil {
		l.Offset = c.expr(n.Offset)
	}
	return l
}

func (c *exprConverter) namedCall(name string, args ...vt.Expr) Expr {
	out := &Call{Pos: c.loc.visit(name), Name: name}
	out.Args = c.optional(args...)
	return out
}
