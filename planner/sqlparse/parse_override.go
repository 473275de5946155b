package sqlparse

import (
	"regexp"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// Override gives a system variable a constant value for one statement.
type Override struct {
	Pos         Pos
	Name, Value string
}

var timeoutHint = regexp.MustCompile(`(?i)^\s*/\*\+[^*]*?\bmax_execution_time\s*\(\s*([1-9]\d{0,17})\s*\)`)

// hintedOverrides reads SELECT /*+ MAX_EXECUTION_TIME(n) */. Other optimizer hints remain comments.
func hintedOverrides(s *lex.Source) []Override {
	if s.TypeAt(0) == vt.SELECT {
		if match := timeoutHint.FindStringSubmatch(s.Text[s.Tokens[0].End:]); match != nil {
			return []Override{{s.Tokens[0].Pos(), "max_execution_time", match[1]}}
		}
	}
	return nil
}

func isSetStatement(s *lex.Source) bool {
	return s.TypeAt(0) == vt.SET && strings.EqualFold(s.RawAt(1), "statement") && s.TypeAt(2) != '='
}

// parseSetStatement parses MariaDB's SET STATEMENT name = value, ... FOR statement.
func parseSetStatement(s *lex.Source) (Statement, Needs, error) {
	r := &wordReader{src: s, at: 2}
	overrides := readList(r, func() Override {
		o := Override{Pos: r.pos(), Name: strings.ToLower(r.name())}
		r.expect("=")
		o.Value = r.value()
		return o
	})
	if r.expect("FOR"); r.done() || s.TypeAt(r.at) == vt.SET {
		r.fail("a statement other than SET")
	}
	if r.err != nil {
		return nil, Needs{}, RedactError(r.err, s.Text)
	}

	text := []byte(s.Text) // blanks keep the positions
	for i, c := range text[:r.pos().Offset] {
		if c != '\n' {
			text[i] = ' '
		}
	}
	stmt, needs, err := ParseNeeds(string(text), s.Options)
	needs.Overrides = append(overrides, needs.Overrides...)
	return stmt, needs, err
}
