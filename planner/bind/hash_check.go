package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// hashedColumn is the origin of a mask that gives hashes.
type hashedColumn struct {
	table     *schema.Table
	id        uint32
	key       string // of Access.Hashes
	inAllRows bool
}

// hashing describes a value. It is zero for clear data.
type hashing struct {
	key        string
	unexpected string // the name of a column that the author of the SQL may have taken for clear text
	isWhole    bool   // the value is that column's hash and nothing else
}

// mixedKeys is the key of a value that is sometimes one kind of hash and sometimes not.
const mixedKeys = "mixed"

// anyKey is the key of a value that may be a hash of any kind, as in a copy that its reader has stored.
const anyKey = "any"

func (h hashing) with(other hashing) hashing {
	switch {
	case h.key == anyKey:
		h.key = other.key
	case h.key != other.key && other.key != anyKey:
		h.key = mixedKeys
	}
	h.isWhole = h.isWhole && other.isWhole
	h.unexpected = cmp.Or(h.unexpected, other.unexpected)
	return h
}

// derived describes a text that is computed from a value.
func (h hashing) derived() hashing {
	h.isWhole = false
	return h
}

// hashChecker finds where a plan compares hashes with values that they cannot equal.
type hashChecker struct {
	masks map[expr.Expr]hashedColumn

	isUnexpected func(hashedColumn) bool
	// opaque, unless nil, describes the columns of a node that is not to be examined. It returns nil for other nodes.
	opaque func(logical.Node) []hashing

	mismatched []string // the unexpected columns that are compared with clear text or with other hashes
	neverEqual string   // one whose whole hash is equated with a constant that is no hash
}

// checkViewHashes checks a view, which is bound for its reader. If the author wrote patient NOT IN (SELECT patient FROM
// optout), and the reader sees hashes on one side only, nothing matches and those who opted out appear.
func checkViewHashes(n logical.Node, masks map[expr.Expr]hashedColumn, author Policy) error {
	if len(masks) == 0 {
		return nil
	}
	c := &hashChecker{masks: masks}
	c.isUnexpected = func(m hashedColumn) bool { return author.Access(m.table).Hashes[m.id] != m.key }
	c.visit(n)
	if len(c.mismatched) == 0 {
		return nil
	}
	return errs.New(errs.Denied, errcode.HashCompared, "it would compare your hashes of column %q with clear text",
		c.mismatched[len(c.mismatched)-1]).
		WithHint("ask its author for a view with SQL SECURITY DEFINER, or for a row policy with a list")
}

// visit checks a plan and describes its columns.
func (c *hashChecker) visit(n logical.Node) []hashing {
	if c.opaque != nil {
		if columns := c.opaque(n); columns != nil {
			return slices.Clip(columns)
		}
	}

	var in []hashing
	for i, input := range n.Inputs() {
		if columns := c.visit(input); i == 0 { // a chain of joins thus shares one list
			in = columns
		} else {
			in = append(in, columns...)
		}
	}

	switch n.(type) {
	case *logical.Filter, *logical.Join:
		c.merge(logical.Expressions(n), in)
		return in[:logical.Width(n)]
	}

	out := make([]hashing, logical.Width(n))
	switch n := n.(type) {
	case *logical.Project:
		for i, e := range n.Exprs {
			out[i] = c.describe(e, in)
		}
	case *logical.Generate:
		first := n.Generated() - n.Shift()
		copy(out[n.Generated():], in[first:])
		hashed := slices.IndexFunc(in[:first], func(h hashing) bool { return h.key != "" })
		for i, f := range n.Fields()[:n.Generated()] {
			if hashed >= 0 && f.Type.IsText() { // a part of a hash is no clear text
				out[i] = in[hashed].derived()
			}
		}
	case *logical.Union:
		copy(out, in)
		for i, h := range in {
			if !isNullColumn(n.Branches[i/len(out)], i%len(out)) {
				out[i%len(out)] = out[i%len(out)].with(h)
			}
		}
	case *logical.Aggregate:
		for i, key := range n.Keys {
			out[i] = c.describe(key, in)
			c.compare(out[i]) // EXCEPT and INTERSECT group a union
		}
		for i, call := range n.Calls {
			out[n.FirstCallColumn()+i] = c.describeCall(call.Spec.Result, call.Args, in)
		}
	case *logical.Window:
		copy(out, in)
		fields, columns := n.Fields(), logical.Identity(n.Input).Exprs
		for i, call := range n.Calls {
			var args []expr.Expr
			for _, at := range call.Args {
				args = append(args, columns[at])
			}
			out[len(in)+i] = c.describeCall(fields[len(in)+i].Type, args, in)
		}
	default:
		copy(out, in)
		c.merge(logical.Expressions(n), in)
	}
	return out
}

// describeCall describes an aggregate or window function. One that returns text takes it from its first argument.
func (c *hashChecker) describeCall(result schema.Type, args []expr.Expr, in []hashing) hashing {
	c.merge(args, in)
	if !result.IsText() || len(args) == 0 {
		return hashing{}
	}
	return c.describe(args[0], in).derived()
}

func (c *hashChecker) describe(e expr.Expr, in []hashing) hashing {
	if m, ok := c.masks[e]; ok {
		if !c.isUnexpected(m) {
			return hashing{key: m.key}
		}
		return hashing{m.key, logical.ColumnField(m.table, m.id).Name, true}
	}
	if column, ok := e.(*expr.Column); ok {
		return in[column.Index]
	}

	if value := expr.LetValue(e); value != nil {
		return c.describe(expr.OpenLet(e, len(in), ""), append(slices.Clip(in), c.describe(value, in)))
	}

	h := c.merge(e.Args(), in)
	if isConversion(e) {
		return h
	}
	if e.Type().IsText() {
		return h.derived()
	}

	var constants []schema.Value
	if list, ok := e.(*expr.In); ok {
		constants = slices.Clip(list.List)
	}
	for _, operand := range e.Args() {
		if l, ok := operand.(*expr.Literal); ok {
			constants = append(constants, l.Value)
		}
	}
	if h.unexpected != "" && slices.ContainsFunc(constants, isClearValue) {
		h.key = mixedKeys
		if h.isWhole && testsEquality(e) {
			c.neverEqual = h.unexpected
		}
	}
	if call, ok := e.(*expr.Call); !ok || len(call.Operands) > 1 {
		c.compare(h)
	}
	return hashing{}
}

// merge describes operands together, except for constants and conditions.
func (c *hashChecker) merge(operands []expr.Expr, in []hashing) (all hashing) {
	first := true
	for _, e := range operands {
		h := c.describe(e, in)
		if _, constant := e.(*expr.Literal); constant || e.Type() == schema.TypeBoolean {
			continue
		}
		if first {
			all, first = h, false
		}
		all = all.with(h)
	}
	return all
}

// isConversion also recognizes the implicit casts of a text that is used as a number.
func isConversion(e expr.Expr) bool {
	call, isCall := e.(*expr.Call)
	_, isCast := e.(*expr.Cast)
	return isCast || isCall && (call.Name == "as_double" || call.Name == "as_integer")
}

func testsEquality(e expr.Expr) bool {
	call, isCall := e.(*expr.Call)
	_, isList := e.(*expr.In)
	return isList || isCall && slices.Contains([]string{"=", "<>", "<=>"}, call.Name)
}

func isClearValue(v schema.Value) bool {
	isHash := len(v.S) == 32 && strings.Trim(v.S, "0123456789abcdef") == ""
	return !v.Null && !isHash && (!v.Type.IsText() || v.S != "")
}

func (c *hashChecker) compare(h hashing) {
	if h.key == mixedKeys && h.unexpected != "" {
		c.mismatched = append(c.mismatched, h.unexpected)
	}
}

// isNullColumn reports whether a column is always NULL, which is neither a hash nor clear text.
func isNullColumn(n logical.Node, column int) bool {
	p, ok := n.(*logical.Project)
	if !ok {
		return false
	}
	l, ok := p.Exprs[column].(*expr.Literal)
	return ok && l.Value.Null
}
