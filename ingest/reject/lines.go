package reject

import "sort"

// LineRange is a run of lines, including both ends.
type LineRange struct {
	First int64 `json:"first"`
	Last  int64 `json:"last"`
}

// Lines is a set of line numbers, as ascending ranges.
type Lines []LineRange

// Contains reports whether a line is in the set.
func (s Lines) Contains(line int64) bool {
	i := sort.Search(len(s), func(i int) bool { return s[i].Last >= line })
	return i < len(s) && s[i].First <= line
}

// FirstCommon returns the first line that is in both sets, or 0.
func (s Lines) FirstCommon(other Lines) int64 {
	for len(s) > 0 && len(other) > 0 {
		switch {
		case s[0].Last < other[0].First:
			s = s[1:]
		case other[0].Last < s[0].First:
			other = other[1:]
		default:
			return max(s[0].First, other[0].First)
		}
	}
	return 0
}

// with appends a line that follows all others.
func (s Lines) with(line int64) Lines {
	if n := len(s); n > 0 && s[n-1].Last == line-1 {
		s[n-1].Last = line
		return s
	}
	return append(s, LineRange{line, line})
}
