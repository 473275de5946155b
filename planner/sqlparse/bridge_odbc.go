package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// odbcTypes are the types of {fn CONVERT(x, type)}.
var odbcTypes = map[string]string{
	"SQL_CHAR": "CHAR", "SQL_VARCHAR": "CHAR", "SQL_LONGVARCHAR": "CHAR", "SQL_WCHAR": "CHAR", "SQL_WVARCHAR": "CHAR",
	"SQL_TINYINT": "SIGNED", "SQL_SMALLINT": "SIGNED", "SQL_INTEGER": "SIGNED", "SQL_BIGINT": "SIGNED",
	"SQL_REAL": "DOUBLE", "SQL_FLOAT": "DOUBLE", "SQL_DOUBLE": "DOUBLE",
	"SQL_DATE": "DATE", "SQL_TIME": "TIME", "SQL_TIMESTAMP": "DATETIME",
}

// rewriteEscapes turns ODBC and JDBC escapes into parentheses: {d '2025-01-01'} becomes (DATE '2025-01-01'), {fn f(x)} becomes (f(x)) and {oj a LEFT JOIN b ON c} becomes (a LEFT JOIN b ON c). The lexer gives braces the token type of parentheses, so no other rule has to know about them.
func (b *bridge) rewriteEscapes() error {
	for i, t := range b.tokens {
		if t.Type != '(' || b.text[t.start] != '{' {
			continue
		}
		end := b.closing(i)
		if end == len(b.tokens) || b.raw(b.tokens[end]) != "}" {
			return b.invalidf(t.pos(), "syntax-error", 1064, "syntax error: { is not closed")
		}
		b.replace(i, "(")
		b.replace(end, ")")

		switch w := b.words[i+1]; {
		case (w == "D" || w == "T" || w == "TS") && b.typeAt(i+2) == vt.STRING:
			b.words[i+1] = map[string]string{"D": "DATE", "T": "TIME", "TS": "TIMESTAMP"}[w]
			b.replace(i+1, b.words[i+1])
		case w == "FN" || w == "OJ":
			b.erase(i + 1)
			if name, ok := odbcTypes[b.words[end-2]]; ok && b.words[i+2] == "CONVERT" {
				b.words[end-2] = name
				b.replace(end-2, name)
			}
		case w == "ESCAPE" || w == "LIMIT" || w == "INTERVAL":
			b.erase(i)
			b.erase(end)
		default:
			return b.unsupportedSyntax(i, end, "{...} other than the escapes d, t, ts, fn, oj, escape and limit",
				"write JSON_OBJECT('a', 1) for a struct or a map, and :NAME for a parameter")
		}
	}
	return nil
}

// erase drops a token and hides it from the pass over the tokens.
func (b *bridge) erase(i int) {
	b.drop(i, i)
	b.tokens[i].Type, b.words[i] = vt.COMMENT, ""
}
