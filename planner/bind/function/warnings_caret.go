package function

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
)

// plainOperand is a name, a number, a call or a term in parentheses, with at most two levels of those and no string.
const plainOperand = "(?:`[^`]*`|[\\pL\\pN_.@:?])*(?:\\((?:[^()'\"^]|\\([^()'\"^]*\\))*\\))?"

var (
	base     = regexp.MustCompile("(" + plainOperand + `)\s*$`)
	exponent = regexp.MustCompile(`^\s*(-?` + plainOperand + ")")
)

// maxOperandBytes bounds the text that is searched for the base of a power.
const maxOperandBytes = 500

// warnOfCaret offers POWER(a, b) for a ^ b. The syntax tree does not know where an operand's parentheses are, so the
// operands are read from the text.
func (b *Binder) warnOfCaret(e *sqlparse.Call) {
	const message = "^ is the exclusive OR of bits, as in MySQL; write POWER(a, b) for a power"
	b.report.WarnWithFix(e.Pos, "caret-is-xor", message, powerFix(b.report.SQL, e))
}

func powerFix(sql string, e *sqlparse.Call) sqlparse.Fix {
	left := e.Args[0].Position()
	after := left.Offset + left.Length
	if !left.Known() || after > len(sql) {
		return sqlparse.Fix{}
	}
	caret := after + strings.IndexByte(sql[after:], '^')
	if caret < after {
		return sqlparse.Fix{}
	}

	x := base.FindStringSubmatch(sql[max(0, caret-maxOperandBytes):caret])
	n := exponent.FindStringSubmatch(sql[caret+1:])
	start := caret - len(x[0])
	if x[1] == "" || n[1] == "" || start > left.Offset {
		return sqlparse.Fix{}
	}
	return sqlparse.Fix{
		Pos:  sqlparse.Pos{Offset: start, Length: len(x[0]) + 1 + len(n[0])},
		Text: "POWER(" + x[1] + ", " + n[1] + ")",
	}
}
