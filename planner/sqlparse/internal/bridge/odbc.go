package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// odbcTypes are the types of {fn CONVERT(x, type)}.
var odbcTypes = map[string]string{
	"SQL_CHAR": "CHAR", "SQL_VARCHAR": "CHAR", "SQL_LONGVARCHAR": "CHAR", "SQL_WCHAR": "CHAR", "SQL_WVARCHAR": "CHAR",
	"SQL_TINYINT": "SIGNED", "SQL_SMALLINT": "SIGNED", "SQL_INTEGER": "SIGNED", "SQL_BIGINT": "SIGNED",
	"SQL_REAL": "DOUBLE", "SQL_FLOAT": "DOUBLE", "SQL_DOUBLE": "DOUBLE",
	"SQL_DATE": "DATE", "SQL_TIME": "TIME", "SQL_TIMESTAMP": "DATETIME",
}

// rewriteEscapes turns ODBC and JDBC escapes into parentheses: {d '2025-01-01'} becomes (DATE '2025-01-01'), {fn f(x)}
// becomes (f(x)) and {oj a LEFT JOIN b ON c} becomes (a LEFT JOIN b ON c). The lexer gives braces the token type of
// parentheses, so no other rule has to know about them.
func (ed *editor) rewriteEscapes() error {
	for i, t := range ed.src.Tokens {
		if t.Type != '(' || ed.src.Text[t.Start] != '{' {
			continue
		}
		end := ed.in.closing(i)
		if end == len(ed.src.Tokens) || ed.src.Raw(ed.src.Tokens[end]) != "}" {
			return ed.src.Invalidf(t.Pos(), "syntax-error", 1064, "syntax error: { is not closed")
		}
		ed.replace(i, "(")
		ed.replace(end, ")")

		switch w := ed.in.words[i+1]; {
		case (w == "D" || w == "T" || w == "TS") && ed.in.typeAt(i+2) == vt.STRING:
			ed.in.words[i+1] = map[string]string{"D": "DATE", "T": "TIME", "TS": "TIMESTAMP"}[w]
			ed.replace(i+1, ed.in.words[i+1])
		case w == "FN" || w == "OJ":
			ed.erase(i + 1)
			if name, ok := odbcTypes[ed.in.words[end-2]]; ok && ed.in.words[i+2] == "CONVERT" {
				ed.in.words[end-2] = name
				ed.replace(end-2, name)
			}
		case w == "ESCAPE" || w == "LIMIT" || w == "INTERVAL":
			ed.erase(i)
			ed.erase(end)
		default:
			return ed.in.unsupportedSyntax(i, end, "{...} other than the escapes d, t, ts, fn, oj, escape and limit",
				"write JSON_OBJECT('a', 1) for a struct or a map, and :NAME for a parameter")
		}
	}
	return nil
}
