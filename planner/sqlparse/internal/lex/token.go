package lex

import (
	"strings"
	"unicode/utf8"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Token is one lexical token with its byte range in the source.
type Token struct {
	Type         int
	Value        string
	Start, End   int
	rewrittenEnd int // end offset in the rewritten text
}

// Pos returns the token's source range, at least one byte long.
func (t Token) Pos() Pos { return Pos{Offset: t.Start, Length: max(1, t.End-t.Start)} }

// DoubleColon is the type of the token ::, which the grammar does not know.
const DoubleColon = -1

func isNameByte(c byte) bool {
	return c == '_' || c == '$' || c >= utf8.RuneSelf || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' ||
		'A' <= c && c <= 'Z'
}

// IsWord reports whether the upper-case text s starts like an identifier.
func IsWord(s string) bool {
	return s != "" && (s[0] >= 'A' && s[0] <= 'Z' || s[0] == '_')
}

// Backticks quotes a name for MySQL.
func Backticks(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

func isOperator(typ int) bool {
	switch typ {
	case '+', '-', '*', '/', '%', '^', '&', '|', '~', '!', '=', '<', '>',
		vt.NE, vt.LE, vt.GE, vt.NULL_SAFE_EQUAL, vt.SHIFT_LEFT, vt.SHIFT_RIGHT, vt.DIV, vt.MOD, vt.NOT, vt.XOR,
		vt.IS, vt.IN, vt.LIKE, vt.REGEXP, vt.RLIKE, vt.COLLATE, vt.BINARY, vt.INTERVAL, vt.JSON_EXTRACT_OP,
		vt.JSON_UNQUOTE_EXTRACT_OP,
		vt.MEMBER, vt.ASSIGNMENT_OPT, vt.EXPLAIN, vt.DESCRIBE, vt.DESC, vt.WITH:
		return true
	}
	return false
}

// awaitsOperand reports whether an operand must follow a token of this type.
func awaitsOperand(typ int) bool {
	switch typ {
	case ',', '(', '=', '<', '>', '+', '-', '*', '/', '%',
		vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL, vt.SELECT, vt.DISTINCT, vt.WHERE, vt.HAVING, vt.BY, vt.ON,
		vt.AND, vt.OR, vt.XOR, vt.NOT, vt.CASE, vt.WHEN, vt.THEN, vt.ELSE, vt.LIKE, vt.BETWEEN:
		return true
	}
	return false
}

// followsOperand reports whether a token of this type can follow an operand. Type 0 is the end of input.
func followsOperand(typ int) bool {
	switch typ {
	case 0, ',', ')', '.', '=', '<', '>', '+', '-', '*', '/', '%',
		vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL, vt.FROM, vt.WHERE, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT,
		vt.UNION, vt.AND, vt.OR, vt.XOR, vt.IS, vt.IN, vt.NOT, vt.LIKE, vt.BETWEEN, vt.ASC, vt.DESC, vt.AS, vt.WHEN,
		vt.THEN, vt.ELSE, vt.END, vt.WINDOW:
		return true
	}
	return false
}
