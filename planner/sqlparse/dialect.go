package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// A dialect is a thin layer. The lexer reads its quotes and comments. The converter spells out its order of NULLs, and
// marks each call and cast, for which package bind/function then chooses the meaning. So a view, a function and what
// the binder writes itself each keep their own.

// Dialect says whose meaning SQL has where engines disagree.
type Dialect = lex.Dialect

// The dialects.
const (
	MySQL  = lex.MySQL
	Athena = lex.Athena
)

// ParseDialect reads the name of a dialect, in any case. An empty name gives an empty one.
func ParseDialect(name string) (Dialect, error) {
	d := Dialect(strings.ToLower(name))
	if d != "" && d != MySQL && d != Athena {
		return "", errs.New(errs.Invalid, "unknown-dialect", "the dialect %.40q is not known", name).
			WithHint("use mysql or athena")
	}
	return d, nil
}

// directivesOf returns the settings with which a text begins, and the rest of it.
func directivesOf(text string) (o Options, rest string) {
	for {
		trimmed := strings.TrimSpace(text)
		n := o.ReadDirective(trimmed)
		if n == 0 {
			return o, text
		}
		text = strings.TrimPrefix(trimmed[n:], " ")
	}
}

// DialectOf returns the dialect that a stored text names, or "".
func DialectOf(text string) Dialect {
	o, _ := directivesOf(text)
	return o.Dialect
}

// CollationOf returns the default collation that a stored text names, or "".
func CollationOf(text string) string {
	o, _ := directivesOf(text)
	return o.Collation
}

// WithDialect returns a text that keeps a dialect when it is stored, unless it names one itself.
func WithDialect(text string, d Dialect) string {
	if d != Athena || DialectOf(text) != "" {
		return text
	}
	return lex.AthenaDirective + text
}

// WithoutDialect is the inverse of WithDialect.
func WithoutDialect(text string) string {
	o, rest := directivesOf(text)
	return WithAccepted(WithCollation(rest, o.Collation), SplitCodes(o.Accept))
}

// SplitCodes reads a list of the codes of warnings, which commas or spaces separate.
func SplitCodes(list string) []string {
	return strings.Fields(strings.ToLower(strings.ReplaceAll(list, ",", " ")))
}

// AcceptedIn returns the codes of the doubts that a text of WithAccepted accepts, separated by commas.
func AcceptedIn(text string) string {
	o, _ := directivesOf(text)
	return o.Accept
}

// WithAccepted returns a text that goes on accepting some doubts when it is stored.
func WithAccepted(text string, codes []string) string {
	if len(codes) == 0 {
		return text
	}
	return lex.AcceptDirective(strings.Join(codes, ",")) + text
}

// WithCollation is WithDialect for the default collation of a materialized view. name may be empty.
func WithCollation(text, name string) string {
	if name == "" || CollationOf(text) != "" {
		return text
	}
	return lex.CollationDirective(name) + text
}

// markAthena gives a converted expression the dialect. Its operands have it already.
func markAthena(e Expr) {
	switch e := e.(type) {
	case *Call:
		e.Athena = true
	case *Column:
		e.Athena = true
	case *Cast:
		e.Athena = true
	case *Not: // NOT LIKE
		markAthena(e.Operand)
	}
}
