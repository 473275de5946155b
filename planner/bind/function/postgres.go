package function

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// bindPostgresPattern binds the ways in which Postgres uses regular expressions and MySQL does not:
//
//	s ~ pattern, s ~* pattern
//	SUBSTRING(s FROM pattern)
//	REGEXP_REPLACE(s, pattern, new, flags)
//
// It returns nil for any other call.
func (b *Binder) bindPostgresPattern(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	switch {
	case e.Name == sqlparse.MatchOperator && len(args) == 2:
		return expr.NewCall("regexp", args[0], b.withBackslashes(e.Args[1], args[1]))
	case e.Name == sqlparse.MatchIgnoreOperator && len(args) == 2:
		return expr.NewCall("regexp", args[0], b.withBackslashes(e.Args[1], args[1]), literal.Text("i"))
	case e.Name == "substring" && len(args) == 2 && isWord(b.fold(args[1])):
		pattern, group := b.withBackslashes(e.Args[1], b.fold(args[1])), int64(0)
		text, _ := constantText(pattern)
		if re, err := regexp.Compile(text); err == nil && re.NumSubexp() > 0 {
			group = 1
		}
		return expr.NewCall("regexp_extract", args[0], pattern, literal.Int(group))
	case e.Name == "regexp_replace" && len(args) == 4 && isWord(b.fold(args[3])):
		return b.replaceWithFlags(e, args)
	}
	return nil, nil
}

// isWord reports whether e is constant text that MySQL could not take for a position.
func isWord(e expr.Expr) bool {
	text, ok := constantText(e)
	_, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return ok && (err != nil || !strings.ContainsAny(text, "0123456789"))
}

// replaceWithFlags replaces the first match, or with the flag g all.
func (b *Binder) replaceWithFlags(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	flags, _ := constantText(b.fold(args[3]))
	if strings.Trim(flags, "gicmns") != "" {
		return nil, b.report.Errorf(e.Args[3].Position(), errs.Meaning, "bad-regexp", 1210,
			"REGEXP_REPLACE takes a position or flags here").WithHint("use the letters g, i, c, m and s")
	}

	occurrence := int64(1)
	if strings.Contains(flags, "g") {
		occurrence = 0
	}
	mode := strings.NewReplacer("g", "", "n", "m", "s", "n").Replace(flags)

	replacement := args[2]
	if text, _ := constantText(b.withBackslashes(e.Args[2], args[2])); groupReference.MatchString(text) {
		text = groupReference.ReplaceAllString(strings.ReplaceAll(text, `\&`, `\0`), "$$$1")
		replacement = literal.Text(text)
	}
	return expr.NewCall("regexp_replace", args[0], b.withBackslashes(e.Args[1], args[1]), replacement, literal.Int(1),
		literal.Int(occurrence), literal.Text(mode))
}

var groupReference = regexp.MustCompile(`\\([0-9&])`)

// withBackslashes reads a string literal again without dropping single backslashes, so that '\d' and '\\d' both mean a
// digit. It returns bound for anything else.
func (b *Binder) withBackslashes(written sqlparse.Expr, bound expr.Expr) expr.Expr {
	source := b.stringSource(written)
	if len(source) < 2 || source[0] != '\'' || !strings.Contains(source, `\`) {
		return bound
	}
	return literal.Text(strings.NewReplacer(`\\`, `\`, `\'`, "'", "''", "'").Replace(source[1 : len(source)-1]))
}
