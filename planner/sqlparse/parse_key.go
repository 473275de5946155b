package sqlparse

import (
	"cmp"
	"math"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Key is the clauses of a statement that concern a table's key. What is zero stays as it is.
type Key struct {
	Drop    bool     // DROP PRIMARY KEY
	Columns []string // PRIMARY KEY (...)

	Status      string // WITHDRAWN WHEN
	Withdrawn   []string
	UnsetStatus bool
	Reach       int // -1 for ALL

	ApproveReused bool
}

// alterKey reads what follows the table's name, and returns nil if that is none of these:
//
//	[DROP PRIMARY KEY,] ADD [CONSTRAINT [name]] PRIMARY KEY (column, ...) [option ...] [APPROVE REUSED]
//	SET option ... [APPROVE REUSED]
//	DROP PRIMARY KEY
//	UNSET WITHDRAWN
func (p *scriptParser) alterKey() *Key {
	start := p.at
	k := &Key{Drop: p.accept("DROP PRIMARY KEY")}
	if k.Drop && !p.accept(",") {
		return k
	}

	switch {
	case p.addPrimaryKey():
		k.Columns = p.parenthesized(p.name)
	case !k.Drop && p.accept("UNSET WITHDRAWN"):
		k.UnsetStatus = true
	case k.Drop || !p.accept("SET") || !p.keyOption(k):
		p.at = start
		return nil
	}
	for more := true; more && p.err == nil; {
		more = p.keyOption(k)
	}
	k.ApproveReused = p.accept("APPROVE REUSED")
	return k
}

func (p *scriptParser) addPrimaryKey() bool {
	if p.accept("ADD PRIMARY KEY", "ADD CONSTRAINT PRIMARY KEY") {
		return true
	}
	if p.src.TypeAt(p.at+3) != vt.PRIMARY || !p.accept("ADD CONSTRAINT") {
		return false
	}
	p.name()
	p.expect("PRIMARY KEY")
	return true
}

// keyAlone reads a key that is not in a list of columns, as before a query. It may be in parentheses.
func (p *scriptParser) keyAlone(k *Key) bool {
	ahead := *p
	enclosed := ahead.accept("(")
	if !ahead.accept("PRIMARY KEY") {
		return false
	}
	k.Columns = ahead.parenthesized(ahead.name)
	if ahead.err != nil || enclosed && !ahead.accept(")") {
		return false
	}
	p.at = ahead.at
	return true
}

// keyOption reads one of these, and reports whether it has:
//
//	WITHDRAWN WHEN column {IN (value, ...) | = value}
//	REACH {count [PERIODS] | ALL}
func (p *scriptParser) keyOption(k *Key) bool {
	switch {
	case p.accept("WITHDRAWN WHEN"):
		if k.Status = p.name(); !p.accept("=") {
			p.expect("IN")
		}
		k.Withdrawn = p.parenthesized(func() string {
			return p.token("a string in single quotes, or a number", vt.STRING, vt.INTEGRAL, vt.TRUE, vt.FALSE)
		})
	case p.accept("REACH ALL"):
		k.Reach = -1
	case p.src.TypeAt(p.at+1) == vt.INTEGRAL && p.accept("REACH"):
		k.Reach = int(min(max(p.count(), 1), math.MaxInt32)) // 0 must be refused like 1, and not be ignored
		p.accept("PERIODS")
	default:
		return false
	}
	return true
}

// addOptions adds those that were written before k's own.
func (k *Key) addOptions(o Key) {
	if k.Status == "" {
		k.Status, k.Withdrawn = o.Status, o.Withdrawn
	}
	k.Reach = cmp.Or(k.Reach, o.Reach)
}

// primaryKey notes the key among the columns of a CREATE TABLE.
func (c *statementConverter) primaryKey(out *CreateTable, columns ...string) {
	if out.Key.Columns != nil {
		c.loc.unsupportedAt(out.Pos, "a second PRIMARY KEY", "list its columns in one: PRIMARY KEY (a, b)")
	}
	out.Key.Columns = columns
}

func (c *statementConverter) indexColumns(index *vt.IndexDefinition) (names []string) {
	for _, column := range index.Columns {
		if column.Expression != nil || column.Length != nil {
			c.loc.unsupportedAt(c.loc.visit("key"), "a prefix or an expression in a key", "name whole columns")
		}
		names = append(names, column.Column.String())
	}
	return names
}
