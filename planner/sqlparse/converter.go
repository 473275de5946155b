package sqlparse

import (
	"reflect"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// exprConverter converts scalar expressions, calls and windows.
type exprConverter struct {
	loc      *locator
	subquery func(vt.TableStatement) Query // converts a query nested in an expression

	assignments bool // @x := y is allowed, because inlineAssignments will remove it
}

// queryConverter converts SELECT, VALUES, set operations and their FROM clauses.
type queryConverter struct {
	loc   *locator
	exprs *exprConverter
}

// statementConverter converts DDL, DML, SHOW, SET and EXPLAIN.
type statementConverter struct {
	loc     *locator
	exprs   *exprConverter
	queries *queryConverter
	layout  Layout // for CREATE TABLE

	reference          *bool // of CREATE or ALTER TABLE
	replace, temporary bool  // of CREATE TABLE
}

// nodeName names an unsupported Vitess node for an error message.
func nodeName(n any) string {
	t := reflect.TypeOf(n)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return strings.ToUpper(strings.TrimSuffix(strings.TrimSuffix(t.Name(), "Expr"), "Func"))
}

func negate(e Expr, not bool) Expr {
	if not {
		return &Not{e.Position(), e}
	}
	return e
}
