package lex

import (
	"cmp"
	"regexp"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Dialect says whose meaning SQL has where engines disagree.
type Dialect string

// The dialects.
const (
	MySQL  Dialect = "mysql"
	Athena Dialect = "athena"
)

// A directive is a comment by which a text brings its own settings, wherever it is stored, exported or pasted:
//
//	/*!999990 dialect=athena */ SELECT 7 / 2
//
// That is a conditional comment, so a release that does not know it refuses the text instead of misreading it. Those
// for a collation and for accepted doubts are plain comments, because earlier releases must still run such a text.
var directive = regexp.MustCompile(
	`^/\*(?:!999990 dialect=(athena|mysql) | assay_collation=(\w+) |\s*assay_accept\s*=([-\w,'\s]*))\*/`)

// AthenaDirective begins a stored text in that dialect.
const AthenaDirective = "/*!999990 dialect=athena */ "

// CollationDirective begins a stored query that has a default collation.
func CollationDirective(name string) string { return "/* assay_collation=" + name + " */ " }

// AcceptDirective begins a stored query that accepts some doubts. codes are separated by commas.
func AcceptDirective(codes string) string { return "/* assay_accept=" + codes + " */ " }

// ReadDirective applies the directive with which a text begins and returns its length, or 0 if there is none.
func (o *Options) ReadDirective(text string) int {
	if !strings.HasPrefix(text, "/*") {
		return 0
	}
	match := directive.FindStringSubmatch(text)
	if match == nil {
		return 0
	}
	o.Dialect, o.Collation = cmp.Or(Dialect(match[1]), o.Dialect), cmp.Or(match[2], o.Collation)
	if match[3] != "" {
		o.Accept += "," + strings.ReplaceAll(match[3], "'", "")
	}
	return len(match[0])
}

// IsAthena reports whether the text is in that dialect.
func (s *Source) IsAthena() bool { return s.Options.Dialect == Athena }

// standardString scans a string in which a backslash is an ordinary character.
func (s *Source) standardString(at int) (Token, bool) {
	t, _ := s.quotedName(at)
	t.Type = vt.STRING
	return t, t.End > at
}

// Quote returns a string literal.
func (d Dialect) Quote(text string) string {
	if d != Athena {
		text = strings.NewReplacer(`\`, `\\`, "\x00", `\0`).Replace(text)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}

// Stored returns a part of the statement as a text that means the same without any Options.
func (s *Source) Stored(text string) string {
	if s.IsAthena() {
		text = AthenaDirective + text
	} else {
		text = s.normalizeQuotes(text)
	}
	if s.Options.Collation != "" {
		text = CollationDirective(s.Options.Collation) + text
	}
	return text
}
