package sqlparse

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// Needs lists the inputs that a statement requires and the warnings from parsing it.
type Needs struct {
	Params    int      // number of ? placeholders
	Named     []Param  // each use of a :NAME
	Variables []string // user variables, in lower case and source order
	// Aliases are the names that a query gives to its columns, tables and windows.
	Aliases   []string
	Warnings  []Warning // to be returned with the result
	Overrides []Override
	NoCache   bool   // SQL_NO_CACHE
	Accept    string // the codes of the doubts that its directives accept, separated by commas

	dashes       []Pos
	placeholders []int
}

func needsOf(s *lex.Source) Needs {
	n := Needs{Params: len(s.Placeholders), placeholders: slices.Clone(s.Placeholders), Overrides: hintedOverrides(s)}
	n.Accept = s.Options.Accept
	for _, t := range s.Tokens {
		n.NoCache = n.NoCache || t.Type == vt.SQL_NO_CACHE
		if t.Type == vt.VALUE_ARG && s.Text[t.Start] == ':' {
			n.Named = append(n.Named, Param{t.Pos(), strings.TrimPrefix(t.Value, ":")})
		}
		if t.Type == vt.AT_ID {
			n.Variables = append(n.Variables, strings.ToLower(t.Value))
		}
	}
	return n
}

// IsAlias reports whether a name is among the Aliases.
func (n Needs) IsAlias(name string) bool {
	return slices.ContainsFunc(n.Aliases, func(alias string) bool { return strings.EqualFold(alias, name) })
}

// InDashComment reports whether err points into text that Options.DashComments would treat as a comment.
func (n Needs) InDashComment(err error) bool {
	e := errs.As(err)
	return e != nil && e.Kind == errs.Meaning && e.SQL != nil && slices.ContainsFunc(n.dashes, func(p Pos) bool {
		return p.Offset < e.SQL.Offset+e.SQL.Length && e.SQL.Offset < p.Offset+p.Length
	})
}

// SpaceComments adds a space after each -- in the statement that may start a comment.
func (n Needs) SpaceComments(text string) string {
	s := lex.Source{Text: text, Dashes: n.dashes, Options: Options{DashComments: true}}
	return s.SpacedComments(0, len(text))
}

// ParamAt returns the number, from 1, of the first ? at or after the position of err, or 0 if it has no position.
func (n Needs) ParamAt(err error) int {
	e := errs.As(err)
	if e == nil || e.SQL == nil {
		return 0
	}
	i, _ := slices.BinarySearch(n.placeholders, e.SQL.Offset)
	return i + 1
}
