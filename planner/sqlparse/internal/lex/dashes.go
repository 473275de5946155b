package lex

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Without a following space, -- is two minus signs in MySQL and a comment everywhere else. A statement is parsed
// MySQL's way first, and with Options.DashComments only if that fails. Each reading warns where the other is plausible.
// A view stores its comments with the space, so a new column cannot change its meaning.

// dashComment returns the end of the --x comment that starts at the given offset, or 0.
func (s *Source) dashComment(at int) int {
	rest, ok := strings.CutPrefix(s.Text[min(at, len(s.Text)):], "--")
	if !ok || rest == "" || strings.ContainsAny(rest[:1], " \t\r\n") {
		return 0
	}
	if s.IsAthena() {
		line, _, _ := strings.Cut(s.Text[at:], "\n")
		s.Dashes, s.Options.DashComments = append(s.Dashes, Pos{Offset: at, Length: len(line)}), true
		return at + len(line)
	}
	if n := len(s.Dashes); n > 0 && at < s.Dashes[n-1].Offset+s.Dashes[n-1].Length {
		return 0 // this line is already recorded
	}
	last, afterOperand := len(s.Tokens)-1, false
	if last >= 0 {
		t := s.Tokens[last]
		if t.End == at && strings.ContainsAny(rest[:1], "0123456789.(") {
			return 0 // 5--3 is always arithmetic
		}
		afterOperand = s.endsOperand(last) && t.Type != vt.STRING && !strings.Contains(s.Text[t.End:at], "\n")
	}

	line, _, _ := strings.Cut(s.Text[at:], "\n")
	s.Dashes = append(s.Dashes, Pos{Offset: at, Length: len(line)})
	if !s.Options.DashComments {
		s.WarnOnce(Pos{Offset: at, Length: 2}, "ambiguous-comment",
			"-- without a space is read as two minus signs here, as in MySQL; "+
				"add a space after it for a comment")
		return 0
	}
	if afterOperand && isNameByte(rest[0]) {
		s.WarnOnce(Pos{Offset: at, Length: 2}, "ambiguous-comment", "-- without a space is read as a comment here; "+
			"write - - for two minus signs")
	}
	return at + len(line)
}

// withoutDashComments blanks out the --x comments, which the grammar does not recognize.
func (s *Source) withoutDashComments() string {
	if !s.Options.DashComments {
		return s.Text
	}
	return blanked(s.Text, s.Dashes)
}

// SpacedComments returns bytes [from, to) of the text with a space added to each --x comment, so that it means the same
// without Options.DashComments.
func (s *Source) SpacedComments(from, to int) string {
	var out strings.Builder
	for _, p := range s.Dashes {
		if s.Options.DashComments && from <= p.Offset && p.Offset < to {
			out.WriteString(s.Text[from:p.Offset] + "-- ")
			from = p.Offset + 2
		}
	}
	return out.String() + s.Text[from:to]
}
