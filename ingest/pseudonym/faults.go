package pseudonym

import (
	"fmt"
	"strings"
)

const maxListedFaults = 10

// Refusal lists the lines that could reveal an identifier. It quotes headings, but no cells.
type Refusal struct {
	Lines   []string // the first few, each with its reason
	More    int64
	Suspect bool // Config.Unchecked could overrule some of them
}

func (r *Refusal) Error() string {
	text := "the file cannot be pseudonymized safely:\n  " + strings.Join(r.Lines, "\n  ")
	if r.More > 0 {
		text += fmt.Sprintf("\n  and %d more", r.More)
	}
	return text
}

// add collects a fault, so that the sender can mend several lines at once.
func (r *Refusal) add(line int64, format string, args ...any) {
	if len(r.Lines) == maxListedFaults {
		r.More++
	} else {
		r.Lines = append(r.Lines, fmt.Sprintf("line %d: %s", line, fmt.Sprintf(format, args...)))
	}
}

func (r *Refusal) suspect(line int64, c column, why string) {
	r.Suspect = true
	r.add(line, "column %q %s", c.heading, why)
}

func (r *Refusal) err() error {
	if len(r.Lines) == 0 {
		return nil
	}
	return r
}
