package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Limits of a statement, checked before the parser sees it.
const (
	MaxTextBytes = 256 << 10
	MaxNesting   = 500
)

// nestingLevel is one open parenthesis or CASE. chain counts the operators of the current expression; joins counts joins and set operations. Both produce left-deep trees.
type nestingLevel struct{ chain, joins, betweens int }

// checkNesting bounds the depth of every tree the tokens can make: parentheses, CASE, runs of NOT and signs, long chains of one
// operator, joins and set operations. AND and OR chains are free, since they become one node.
func (s *Source) checkNesting() error {
	stack := []nestingLevel{{}}
	depth := 0 // sum over the open levels
	for i, t := range s.tokens {
		top := &stack[len(stack)-1]
		switch t.Type {
		case '(', vt.CASE:
			stack = append(stack, nestingLevel{})
			depth++
		case ')', vt.END:
			if len(stack) > 1 {
				depth -= 1 + top.chain + top.joins
				stack = stack[:len(stack)-1]
			}
		case vt.JOIN, vt.STRAIGHT_JOIN, vt.UNION, vt.EXCEPT:
			top.joins++
			depth++
		case ',', vt.OR, vt.WHEN, vt.THEN, vt.ELSE, vt.WHERE, vt.FROM, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT, vt.SELECT:
			depth -= top.chain
			top.chain, top.betweens = 0, 0
		case vt.AND:
			if top.betweens > 0 {
				top.betweens--
			} else {
				depth -= top.chain
				top.chain = 0
			}
		case vt.BETWEEN:
			top.betweens++
			top.chain++
			depth++
		default:
			if isOperator(t.Type) {
				top.chain++
				depth++
			}
		}
		if depth > MaxNesting {
			return Errorf(s.text, s.tokens[i].pos(), errs.TooLarge, "too-deep", 3064, "the statement nests deeper than %d levels", MaxNesting).
				WithHint("use IN (...) or AND/OR lists instead of nested expressions")
		}
	}
	return nil
}

func isOperator(typ int) bool {
	switch typ {
	case '+', '-', '*', '/', '%', '^', '&', '|', '~', '!', '=', '<', '>',
		vt.NE, vt.LE, vt.GE, vt.NULL_SAFE_EQUAL, vt.SHIFT_LEFT, vt.SHIFT_RIGHT, vt.DIV, vt.MOD, vt.NOT, vt.XOR,
		vt.IS, vt.IN, vt.LIKE, vt.REGEXP, vt.RLIKE, vt.COLLATE, vt.BINARY, vt.INTERVAL, vt.JSON_EXTRACT_OP, vt.JSON_UNQUOTE_EXTRACT_OP,
		vt.MEMBER, vt.ASSIGNMENT_OPT, vt.EXPLAIN, vt.DESCRIBE, vt.DESC, vt.WITH:
		return true
	}
	return false
}

// checkMisreadings refuses syntax from other dialects that the grammar would silently read as something else.
func (s *Source) checkMisreadings() error {
	for i, t := range s.tokens {
		if t.Type == vt.ID && isNumbered(s.raw(t)) {
			return s.invalidf(t.pos(), "positional-parameter", 1235, "not supported: positional parameters").WithHint("name it, :NAME, and pass param_NAME")
		}
		if err := s.checkJoinKind(i); err != nil {
			return err
		}
	}
	return nil
}

// isNumbered reports whether word is a Postgres parameter such as $1.
func isNumbered(word string) bool {
	digits, ok := strings.CutPrefix(word, "$")
	return ok && digits != "" && strings.Trim(digits, "0123456789") == ""
}

// endsOperand reports whether token i can end a table or an expression, so that a word after it would be an alias.
func (s *Source) endsOperand(i int) bool {
	t := s.tokens[i]
	return t.Type == ')' || (t.Type == vt.ID || t.Value != "") && t.Type != vt.AS && t.Type != vt.FROM && t.Type != vt.JOIN && t.Type != vt.SELECT
}

// checkVerb refuses unsupported kinds of statement before the parser sees them.
func (s *Source) checkVerb() error {
	first := s.tokens[0]
	second := 0
	if len(s.tokens) > 1 {
		second = s.tokens[1].Type
	}
	switch first.Type {
	case vt.SELECT, vt.WITH, '(', vt.VALUES, vt.SHOW, vt.DESC, vt.DESCRIBE, vt.EXPLAIN, vt.DROP, vt.ALTER, vt.USE, vt.INSERT, vt.REPLACE, vt.UPDATE, vt.DELETE, vt.SET, vt.PREPARE, vt.EXECUTE, vt.DEALLOCATE:
		return nil
	case vt.CREATE:
		if second == vt.TABLE || s.createsView() {
			return nil
		}
		return s.unsupported(first, "CREATE "+strings.ToUpper(s.rawAt(1)), "CREATE TABLE and CREATE VIEW are supported")
	case vt.TRUNCATE:
		return s.unsupported(first, "TRUNCATE", "use DELETE FROM, which can be reverted, or DROP TABLE")
	}
	if hint := s.dialectHint(0); hint != "" {
		return s.unsupported(first, "a statement that begins with "+strings.ToUpper(truncate(s.raw(first))), hint)
	}
	if first.Type == vt.ID {
		return s.syntaxError(first)
	}
	return s.unsupported(first, strings.ToUpper(s.raw(first)), "the supported statements are SELECT, INSERT, UPDATE, DELETE, EXPLAIN, SHOW, DESCRIBE, USE, SET, PREPARE, EXECUTE, and CREATE, ALTER and DROP of tables and views")
}

func (s *Source) rawAt(i int) string {
	if i < len(s.tokens) {
		return s.raw(s.tokens[i])
	}
	return ""
}

func (s *Source) unsupported(t token, what, hint string) error {
	return Errorf(s.text, t.pos(), errs.Meaning, "unsupported-statement", 1235, "not supported yet: %s", what).WithHint("%s", hint)
}
