package sqlparse

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// -- without a blank behind it is two minus signs in MySQL and a comment everywhere else. A statement is read in MySQL's
// way first; only if that fails is it read with Options.DashComments. Either reading warns where the other may be meant.

// dashComment returns the end of the comment that -- without a blank begins at an offset, 0 when there is none.
func (s *scanner) dashComment(at int) int {
	rest, ok := strings.CutPrefix(s.text[min(at, len(s.text)):], "--")
	if !ok || rest == "" || strings.ContainsAny(rest[:1], " \t\r\n") {
		return 0
	}
	if n := len(s.dashes); n > 0 && at < s.dashes[n-1].Offset+s.dashes[n-1].Length {
		return 0 // this line is noted already
	}
	last, afterOperand := len(s.tokens)-1, false
	if last >= 0 {
		t := s.tokens[last]
		if t.end == at && strings.ContainsAny(rest[:1], "0123456789.(") {
			return 0 // 5--3 is always arithmetic
		}
		afterOperand = s.endsOperand(last) && t.typ != vt.STRING && !strings.Contains(s.text[t.end:at], "\n")
	}

	line, _, _ := strings.Cut(s.text[at:], "\n")
	s.dashes = append(s.dashes, Pos{at, len(line)})
	if !s.options.DashComments {
		s.warnOnce(Pos{at, 2}, "ambiguous-comment", "-- without a blank is read as two minus signs here, as in MySQL; "+
			"write a blank behind it for a comment")
		return 0
	}
	if afterOperand && isNameByte(rest[0]) {
		s.warnOnce(Pos{at, 2}, "ambiguous-comment", "-- without a blank is read as a comment here; "+
			"write - - for two minus signs")
	}
	return at + len(line)
}

// withoutDashComments returns the text with blanks in the place of the comments that the grammar does not know.
func (s *scanner) withoutDashComments() string {
	if !s.options.DashComments {
		return s.text
	}
	out := []byte(s.text)
	for _, p := range s.dashes {
		copy(out[p.Offset:], strings.Repeat(" ", p.Length))
	}
	return string(out)
}

// spacedComments returns a part of the text in which comments have their blank, so that it reads alike without Options.
func (s *scanner) spacedComments(from, to int) string {
	var out strings.Builder
	for _, p := range s.dashes {
		if s.options.DashComments && from <= p.Offset && p.Offset < to {
			out.WriteString(s.text[from:p.Offset] + "-- ")
			from = p.Offset + 2
		}
	}
	return out.String() + s.text[from:to]
}

// InDashComment reports whether an error lies in what Options.DashComments would make a comment.
func (n Needs) InDashComment(err error) bool {
	e := errs.As(err)
	return e != nil && e.Kind == errs.Meaning && e.SQL != nil && slices.ContainsFunc(n.dashes, func(p Pos) bool {
		return p.Offset < e.SQL.Offset+e.SQL.Length && e.SQL.Offset < p.Offset+p.Length
	})
}

// SpaceComments returns the statement's text with a blank behind each -- that may begin a comment.
func (n Needs) SpaceComments(text string) string {
	s := scanner{text: text, dashes: n.dashes, options: Options{DashComments: true}}
	return s.spacedComments(0, len(text))
}
