package sqlparse

import (
	"cmp"
	"fmt"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// ParseCondition reads the SQL of a row policy. Positions refer to the returned statement.
func ParseCondition(text string) (_ Expr, statement string, _ error) {
	statement = "SELECT 1 FROM t WHERE (\n" + text + "\n)"
	stmt, err := Parse(statement)
	if err != nil {
		return nil, "", err
	}
	if q, ok := stmt.(*Select); ok {
		return q.Where, statement, nil
	}
	return nil, "", errs.New(errs.Invalid, "bad-policy", "a row policy takes one condition")
}

// rewriteTokens calls replace at each token. If that consumes tokens, its result stands in their place.
func rewriteTokens(text string, replace func(*wordReader) string) (string, error) {
	s, err := lex.NewSource(text, Options{})
	if err == nil {
		err = s.Tokenize()
	}
	if err != nil {
		return "", err
	}

	var out strings.Builder
	r, copied := &wordReader{src: s}, 0
	for !r.done() {
		start := r.at
		replacement := replace(r)
		if r.at == start {
			r.at++
			continue
		}
		out.WriteString(text[copied:s.Tokens[start].Start] + replacement)
		copied = s.Tokens[r.at-1].End
	}
	return out.String() + text[copied:], r.err
}

// WithAttributes puts a user's values for USER_ATTRIBUTE('name') and CURRENT_USER in a condition. After IN or = an
// attribute is a list. Elsewhere it is NULL unless it has exactly one value.
func WithAttributes(text string, attributes map[string][]string) (string, error) {
	dialect := DialectOf(text)
	list := func(values []string) string {
		var quoted []string
		for _, v := range values {
			quoted = append(quoted, dialect.Quote(v))
		}
		return "(" + cmp.Or(strings.Join(quoted, ", "), "NULL") + ")"
	}

	return rewriteTokens(text, func(r *wordReader) string {
		values := func() []string {
			defer r.expect(")")
			return attributes[strings.ToLower(r.name())]
		}
		switch {
		case r.accept("CURRENT_USER ( )", "CURRENT_USER", "USER ( )", "SESSION_USER ( )", "SYSTEM_USER ( )"):
			return list(attributes[access.NameAttribute])
		case r.accept("IN ( USER_ATTRIBUTE ("):
			defer r.expect(")")
			return "IN " + list(values())
		case r.accept("IN USER_ATTRIBUTE (", "= USER_ATTRIBUTE ("):
			return " IN " + list(values())
		case r.accept("<> USER_ATTRIBUTE (", "!= USER_ATTRIBUTE ("):
			return " NOT IN " + list(values())
		case r.accept("USER_ATTRIBUTE ("):
			if one := values(); len(one) == 1 {
				return list(one)
			}
			return list(nil)
		}
		return ""
	})
}

// NormalizeCondition spells out x IN TABLE list [(column)], and refuses what has no place in a stored condition.
// columnOf chooses the column of a list if none is named.
func NormalizeCondition(text string, columnOf func(list TableName, operand string) (string, error)) (string, error) {
	depth, operand := 0, ""
	return rewriteTokens(text, func(r *wordReader) string {
		t := r.src.Tokens[r.at]
		switch {
		case r.accept("IN TABLE"):
			return r.listQuery(operand, columnOf)
		case r.accept("CURRENT_ROLE", "CONNECTION_ID (", "DATABASE (", "SCHEMA (", "WITH RECURSIVE", "TABLESAMPLE"),
			t.Type == vt.AT_ID, t.Type == vt.AT_AT_ID, t.Type == vt.VALUE_ARG, t.Type == ')' && depth == 0:
			r.fail("one condition on the row, without variables, parameters, recursion or the state of a session")
		case r.accept("RAND (", "RANDOM (", "`rand` (", "`random` ("):
			r.fail("a condition without RAND, which would show other rows to each statement")
		case t.Type == '(':
			depth++
		case t.Type == ')':
			depth--
		case t.Type != vt.NOT:
			operand = t.Value
		}
		return ""
	})
}

// listQuery reads what follows IN TABLE. It skips NULL, since one empty cell would make NOT IN hide every row.
func (r *wordReader) listQuery(operand string, columnOf func(TableName, string) (string, error)) string {
	list := TableName{Name: r.name()}
	from := lex.Backticks(list.Name)
	if r.accept(".") {
		list = TableName{Database: list.Name, Name: r.name()}
		from += "." + lex.Backticks(list.Name)
	}

	var column string
	if r.accept("(") {
		column = r.name()
		r.expect(")")
	} else if r.err == nil {
		column, r.err = columnOf(list, operand)
	}
	return fmt.Sprintf("IN (SELECT %s FROM %s WHERE %[1]s IS NOT NULL)", lex.Backticks(column), from)
}
