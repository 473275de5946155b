package main

import (
	"os"
	"path/filepath"
	"strings"
	"time"
)

func orDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}

func orNone(list []string) string {
	if len(list) == 0 {
		return "nothing"
	}
	return strings.Join(list, ", ")
}

func dateText(at *time.Time) string {
	if at == nil {
		return "-"
	}
	return at.Format(time.DateOnly)
}

func timeText(at *time.Time) string {
	if at == nil || at.IsZero() {
		return "-"
	}
	return at.Format(time.DateTime)
}

// oneLine collapses whitespace, including line breaks.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// shortPath returns name relative to the working directory, if that is shorter.
func shortPath(name string) string {
	if wd, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(wd, name); err == nil && len(rel) < len(name) {
			return "." + string(filepath.Separator) + rel
		}
	}
	return name
}
