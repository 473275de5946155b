package sqlparse

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Without a following space, -- is two minus signs in MySQL and a comment everywhere else. A statement is parsed MySQL's way first, and with Options.DashComments only if that fails. Each reading warns where the other is plausible. A view stores its comments with the space, so a new column cannot change its meaning.

// dashComment returns the end of the --x comment that starts at the given offset, or 0.
func (s *Source) dashComment(at int) int {
	rest, ok := strings.CutPrefix(s.text[min(at, len(s.text)):], "--")
	if !ok || rest == "" || strings.ContainsAny(rest[:1], " \t\r\n") {
		return 0
	}
	if n := len(s.dashes); n > 0 && at < s.dashes[n-1].Offset+s.dashes[n-1].Length {
		return 0 // this line is already recorded
	}
	last, afterOperand := len(s.tokens)-1, false
	if last >= 0 {
		t := s.tokens[last]
		if t.end == at && strings.ContainsAny(rest[:1], "0123456789.(") {
			return 0 // 5--3 is always arithmetic
		}
		afterOperand = s.endsOperand(last) && t.Type != vt.STRING && !strings.Contains(s.text[t.end:at], "\n")
	}

	line, _, _ := strings.Cut(s.text[at:], "\n")
	s.dashes = append(s.dashes, Pos{at, len(line)})
	if !s.options.DashComments {
		s.warnOnce(Pos{at, 2}, "ambiguous-comment", "-- without a space is read as two minus signs here, as in MySQL; "+
			"add a space after it for a comment")
		return 0
	}
	if afterOperand && isNameByte(rest[0]) {
		s.warnOnce(Pos{at, 2}, "ambiguous-comment", "-- without a space is read as a comment here; "+
			"write - - for two minus signs")
	}
	return at + len(line)
}

// withoutDashComments blanks out the --x comments, which the grammar does not recognize.
func (s *Source) withoutDashComments() string {
	if !s.options.DashComments {
		return s.text
	}
	out := []byte(s.text)
	for _, p := range s.dashes {
		copy(out[p.Offset:], strings.Repeat(" ", p.Length))
	}
	return string(out)
}

// spacedComments returns bytes [from, to) of the text with a space added to each --x comment, so that it means the same without Options.DashComments.
func (s *Source) spacedComments(from, to int) string {
	var out strings.Builder
	for _, p := range s.dashes {
		if s.options.DashComments && from <= p.Offset && p.Offset < to {
			out.WriteString(s.text[from:p.Offset] + "-- ")
			from = p.Offset + 2
		}
	}
	return out.String() + s.text[from:to]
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
	s := Source{text: text, dashes: n.dashes, options: Options{DashComments: true}}
	return s.spacedComments(0, len(text))
}
