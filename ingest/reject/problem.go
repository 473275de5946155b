package reject

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/plural"
)

// Problem summarizes the rejects that share a column and a reason.
type Problem struct {
	Column string  `json:"column,omitempty"`
	Reason string  `json:"reason"`
	Count  int64   `json:"count"`
	Lines  []int64 `json:"lines"` // the first MaxProblemLines
}

// Limits on the list of problems.
const (
	MaxProblems     = 200
	MaxProblemLines = 5
)

// Problems groups rejects by column and reason, in order of first occurrence.
type Problems struct {
	Kinds []Problem `json:"kinds,omitempty"`
	More  int64     `json:"more,omitempty"` // rejects beyond MaxProblems kinds
	index map[[2]string]int
}

// Add counts a reject.
func (p *Problems) Add(r *Record) {
	key := [2]string{r.Column, cmp.Or(r.class, r.Reason)}
	i, ok := p.index[key]
	if !ok {
		if len(p.Kinds) == MaxProblems {
			p.More++
			return
		}
		if p.index == nil {
			p.index = map[[2]string]int{}
		}
		i = len(p.Kinds)
		p.index[key], p.Kinds = i, append(p.Kinds, Problem{Column: r.Column, Reason: key[1]})
	}

	q := &p.Kinds[i]
	if q.Count++; len(q.Lines) < MaxProblemLines {
		q.Lines = append(q.Lines, r.Line)
	}
}

// String lists the problems, one per line.
func (p *Problems) String() string {
	var b strings.Builder
	for i := range p.Kinds {
		q := &p.Kinds[i]
		b.WriteString("\n  ")
		if q.Column != "" {
			fmt.Fprintf(&b, "column %q: ", q.Column)
		}
		lines := strings.Trim(strings.ReplaceAll(fmt.Sprint(q.Lines), " ", ", "), "[]")
		if q.Count > int64(len(q.Lines)) {
			lines += " ..."
		}
		fmt.Fprintf(&b, "%s: %s, %s %s",
			q.Reason, plural.Count(q.Count, "record"), plural.Pick(q.Count, "line", "lines"), lines)
	}

	if p.More > 0 {
		fmt.Fprintf(&b, "\n  and %s with other problems", plural.Count(p.More, "record"))
	}
	return b.String()
}
