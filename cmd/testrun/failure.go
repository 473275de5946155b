package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// The summary shows the start and the end of a long message. A test that stops logs its cause last, and a panic prints
// it first.
const headLines, tailLines = 20, 40

// failure is a test that has failed, or a package that has failed outside its tests.
type failure struct {
	name    string
	times   int
	message []string // of the first time
}

// print shows the failure of a test that has run a number of times, and the command that repeats it.
func (f *failure) print(out io.Writer, runs int, repeat repeater) {
	fmt.Fprintf(out, "\nFAILED: %s", strings.TrimSpace(f.name))
	if runs > 1 {
		fmt.Fprintf(out, " (%d of %d runs)", f.times, runs)
	}

	lines := f.message
	if hidden := len(lines) - headLines - tailLines; hidden > 1 {
		gap := fmt.Sprintf("    ... %d more lines, which are printed above ...\n", hidden)
		lines = slices.Concat(lines[:headLines], []string{gap}, lines[headLines+hidden:])
	}
	pkg, test, _ := strings.Cut(f.name, " ")
	fmt.Fprintf(out, "\n%sRepeat it with: %s\n", strings.Join(lines, ""), repeat.command(pkg, test))
}

// withoutVerdicts drops the lines in which go test only repeats that something has failed.
func withoutVerdicts(lines []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		line = strings.TrimSpace(line)
		return line == "FAIL" || strings.HasPrefix(line, "FAIL\t") || strings.HasPrefix(line, "--- FAIL: ")
	})
}
