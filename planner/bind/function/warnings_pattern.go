package function

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

var (
	lostEscape    = regexp.MustCompile(`\\[dDsSwWb.+*?()\[\]|^$]`)
	backReference = regexp.MustCompile(`\\[1-9]`)
)

// checkTextPatterns warns of constant patterns that are valid here and mean something else in other engines.
func (b *Binder) checkTextPatterns(e *sqlparse.Call, args []expr.Expr) {
	if e.Athena || len(args) < 2 || len(e.Args) != len(args) {
		return
	}

	pattern, _ := constantText(args[1])
	warn := func(text string) { b.report.WarnOnce(e.Pos, "text-pattern", text) }
	if e.Name == "format" && len(pattern) > 1 && pattern[0] == '0' {
		warn("FORMAT reads its second argument as a number of decimals, not as a pattern; write FORMAT(x, 2) or LPAD")
	}
	if !strings.Contains(e.Name, "regexp") {
		return
	}
	if lostEscape.MatchString(strings.ReplaceAll(b.stringSource(e.Args[1]), `\\`, "")) {
		warn(`a single backslash does not reach the regular expression, as in MySQL; write '\\d' for \d`)
	}

	switch {
	case e.Name == "regexp_replace" && len(args) > 2 && backReference.MatchString(b.stringSource(e.Args[2])):
		warn(`a group is $1 in the replacement, as in MySQL, not \1`)
	case e.Name == "regexp_extract" && len(args) == 2:
		if re, err := regexp.Compile(pattern); err == nil && re.NumSubexp() == 1 {
			warn("REGEXP_EXTRACT gives the whole match, where BigQuery gives the group; add the argument 0 or 1")
		}
	}
}

// stringSource returns a string literal as the statement spells it, and "" for anything else.
func (b *Binder) stringSource(e sqlparse.Expr) string {
	l, ok := e.(*sqlparse.Literal)
	if !ok || l.Kind != sqlparse.StringLiteral || l.Offset+l.Length > len(b.report.SQL) {
		return ""
	}
	return b.report.SQL[l.Offset : l.Offset+l.Length]
}
