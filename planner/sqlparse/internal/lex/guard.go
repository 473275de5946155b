package lex

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// Limits of a statement, checked before the parser sees it.
const (
	MaxTextBytes  = 4 << 20
	MaxCodeTokens = 256 << 10 // see CheckLength
	MaxNesting    = 500
)

// CheckLength bounds the tokens of a statement, apart from the constants in the lists of VALUES and IN. Those take
// linear time to plan, which select lists and conditions do not.
func (s *Source) CheckLength() error {
	if len(s.Tokens) <= MaxCodeTokens {
		return nil
	}

	code := 0
	var lists []bool // for each open parenthesis, whether it holds such a list
	inRows := false  // between the rows of VALUES
	for i, t := range s.Tokens {
		isData := len(lists) > 0 && lists[len(lists)-1]
		switch {
		case t.Type == '(':
			before := s.TypeAt(max(i-1, 0))
			isData = inRows || before == vt.IN || isData && (before == '(' || before == ',')
			lists, inRows = append(lists, isData), false
		case t.Type == ')' && len(lists) > 0:
			lists = lists[:len(lists)-1]
			inRows = isData
		case t.Type == vt.VALUES || strings.EqualFold(s.Raw(t), "value"):
			inRows, isData = true, false
		case inRows && (t.Type == ',' || t.Type == vt.ROW):
			isData = true
		case (t.Type == vt.SELECT || t.Type == vt.WITH) && isData:
			lists[len(lists)-1], isData = false, false
		default:
			inRows, isData = false, isData && isConstantPart(t.Type)
		}

		if !isData {
			code++
		}
		if code > MaxCodeTokens {
			return errs.New(errs.TooLarge, errcode.StatementTooLong,
				"the statement has more than %d tokens besides the constants of VALUES and IN", MaxCodeTokens).
				WithHint("put the data into a temporary table, and join that")
		}
	}
	return nil
}

func isConstantPart(tokenType int) bool {
	switch tokenType {
	case ',', '-', vt.STRING, vt.NCHAR_STRING, vt.INTEGRAL, vt.DECIMAL, vt.FLOAT, vt.HEX, vt.HEXNUM, vt.NULL, vt.TRUE,
		vt.FALSE, vt.DEFAULT, vt.VALUE_ARG, vt.DATE, vt.TIME, vt.TIMESTAMP, vt.UNDERSCORE_UTF8MB4, vt.UNDERSCORE_BINARY:
		return true
	}
	return false
}

// nestingLevel is one open parenthesis or CASE. chain counts the operators of the current expression; joins counts
// joins and set operations. Both produce left-deep trees.
type nestingLevel struct{ chain, joins, betweens int }

// CheckNesting bounds the depth of every tree the tokens can make: parentheses, CASE, runs of NOT and signs, long
// chains of one operator, joins and set operations. AND and OR chains are free, since they become one node.
func (s *Source) CheckNesting() error {
	stack := []nestingLevel{{}}
	depth := 0 // sum over the open levels
	for i, t := range s.Tokens {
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
		case ',', vt.OR, vt.WHEN, vt.THEN, vt.ELSE, vt.WHERE, vt.FROM, vt.GROUP, vt.HAVING, vt.ORDER,
			vt.LIMIT, vt.SELECT:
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
			return Errorf(s.Text, s.Tokens[i].Pos(), errs.TooLarge, "too-deep", 3064,
				"the statement nests deeper than %d levels", MaxNesting).
				WithHint("use IN (...) or AND/OR lists instead of nested expressions")
		}
	}
	return nil
}

// CheckMisreadings refuses syntax from other dialects that the grammar would silently read as something else.
func (s *Source) CheckMisreadings() error {
	for i, t := range s.Tokens {
		if t.Type == vt.ID && isNumbered(s.Raw(t)) {
			return s.Invalidf(t.Pos(), "positional-parameter", 1235, "not supported: positional parameters").
				WithHint("name it, :NAME, and pass param_NAME")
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

// CheckVerb refuses unsupported kinds of statement before the parser sees them.
func (s *Source) CheckVerb() error {
	first := s.Tokens[0]

	switch first.Type {
	case vt.SELECT, vt.WITH, '(', vt.VALUES, vt.SHOW, vt.DESC, vt.DESCRIBE, vt.EXPLAIN, vt.DROP, vt.ALTER, vt.USE,
		vt.INSERT, vt.REPLACE, vt.UPDATE, vt.DELETE, vt.SET, vt.PREPARE, vt.EXECUTE, vt.DEALLOCATE:
		return nil
	case vt.CREATE:
		if s.CreatesTable() > 0 {
			return s.checkTableProperties()
		}
		if s.createsView() {
			return nil
		}
		return s.unsupported(first, "CREATE "+strings.ToUpper(s.RawAt(1)), "CREATE TABLE and CREATE VIEW are supported")
	}

	if s.IsSummarize() {
		return nil
	}
	if hint := s.dialectHint(0); hint != "" {
		return s.unsupported(first, "a statement that begins with "+strings.ToUpper(Truncate(s.Raw(first))), hint)
	}
	if first.Type == vt.ID {
		return s.SyntaxError(first)
	}
	return s.unsupported(first, strings.ToUpper(s.Raw(first)), "the supported statements are SELECT, INSERT, UPDATE, "+
		"DELETE, EXPLAIN, SHOW, DESCRIBE, USE, SET, PREPARE, EXECUTE, GRANT, REVOKE, KILL, CREATE, ALTER and DROP")
}

// IsSummarize reports whether the statement begins with SUMMARIZE.
func (s *Source) IsSummarize() bool { return strings.EqualFold(s.RawAt(0), "summarize") }

func (s *Source) unsupported(t Token, what, hint string) error {
	return Errorf(s.Text, t.Pos(), errs.Meaning, "unsupported-statement", 1235, "not supported yet: %s", what).
		WithHint("%s", hint)
}

// checkJoinKind refuses a kind of join at token i that the grammar would read as the alias of the table before it.
func (s *Source) checkJoinKind(i int) error {
	join := i + 1
	for t := s.TypeAt(join); join < i+3 && (t == vt.LEFT || t == vt.RIGHT || t == vt.INNER || t == vt.OUTER); {
		join++
		t = s.TypeAt(join)
	}
	if s.TypeAt(join) != vt.JOIN || i == 0 || !s.endsOperand(i-1) || awaitsOperand(s.TypeAt(i-1)) {
		return nil
	}

	word, hint := strings.ToUpper(s.RawAt(i)), ""
	switch word {
	case "SEMI":
		hint = "write WHERE EXISTS (SELECT 1 FROM u WHERE ...)"
	case "ANTI":
		hint = "write WHERE NOT EXISTS (SELECT 1 FROM u WHERE ...)"
	case "ANY":
		hint = "write LEFT JOIN LATERAL (SELECT ... FROM u WHERE ... ORDER BY ... LIMIT 1) AS x ON TRUE"
	case "POSITIONAL", "PASTE":
		hint = "number both sides with ROW_NUMBER() OVER (ORDER BY ...) and join on the numbers"
	case "ARRAY":
		hint = "there are no arrays; write JOIN LATERAL (VALUES (a), (b)) AS t (x) ON TRUE"
	}
	if hint == "" || s.IsQualifier(word) {
		return nil
	}
	return s.Invalidf(s.Tokens[i].Pos(), "unsupported-syntax", 1235, "not supported yet: %s JOIN", word).
		WithHint("%s; if %s is an alias, write AS before it", hint, word)
}

// createsView reports whether a CREATE statement creates a view. Options may precede the word VIEW.
func (s *Source) createsView() bool {
	for _, t := range s.Tokens {
		switch t.Type {
		case vt.VIEW:
			return true
		case vt.AS, vt.TABLE:
			return false
		}
	}
	return false
}

// CreatesTable returns the index of TABLE in CREATE [OR REPLACE] [TEMPORARY] [REFERENCE] TABLE, or 0 for any other
// statement. TEMP is TEMPORARY, and GLOBAL or LOCAL may precede either.
func (s *Source) CreatesTable() int {
	at := 1
	skip := func(phrases ...string) {
		for _, phrase := range phrases {
			first, second, two := strings.Cut(phrase, " ")
			if strings.EqualFold(s.RawAt(at), first) && (!two || strings.EqualFold(s.RawAt(at+1), second)) {
				at += 1 + strings.Count(phrase, " ")
				return
			}
		}
	}
	skip("OR REPLACE")
	skip("TEMPORARY", "TEMP", "LOCAL TEMPORARY", "LOCAL TEMP", "GLOBAL TEMPORARY", "GLOBAL TEMP")
	skip("REFERENCE")
	if s.TypeAt(0) != vt.CREATE || s.TypeAt(at) != vt.TABLE {
		return 0
	}
	return at
}
