package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	module       = "github.com/assaydb/assay/"
	slowestShown = 10
)

// event is a line of go test -json; see `go doc test2json` and `go help buildjson`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// name is "PACKAGE TEST". For the package itself it is the prefix of all its tests' names.
func (e event) name() string { return strings.TrimPrefix(e.Package, module) + " " + e.Test }

// report follows one run.
type report struct {
	out     io.Writer
	output  map[string][]string // of the tests and packages that have not ended, by name
	passed  []event             // without subtests
	failed  []string
	skipped map[string]string // reasons by name
}

func newReport(out io.Writer) *report {
	return &report{out: out, output: map[string][]string{}, skipped: map[string]string{}}
}

// read prints the result of each package, and the output of each failure, as they come.
func (r *report) read(events io.Reader) error {
	for d := json.NewDecoder(events); ; {
		var e event
		if err := d.Decode(&e); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("read the output of go test: %w", err)
		}

		switch e.Action {
		case "build-output":
			fmt.Fprint(r.out, e.Output)
		case "output":
			if !strings.HasPrefix(e.Output, "=== ") {
				r.output[e.name()] = append(r.output[e.name()], e.Output)
			}
		case "pass", "fail", "skip":
			r.end(e)
		}
	}
}

func (r *report) end(e event) {
	lines := r.output[e.name()]
	delete(r.output, e.name())
	switch {
	case e.Action == "fail":
		if e.Test == "" {
			r.printUnfinished(e.name())
		}
		fmt.Fprint(r.out, strings.Join(lines, ""))
		r.failed = append(r.failed, e.name())
	case e.Test == "":
		if e.Action == "pass" && len(lines) > 0 {
			fmt.Fprint(r.out, lines[len(lines)-1])
		}
	case e.Action == "skip":
		r.skipped[e.name()] = skipReason(lines)
	case !strings.Contains(e.Test, "/"):
		r.passed = append(r.passed, e)
	}
}

// printUnfinished prints the output of a package's tests that a timeout or a crash has cut off.
func (r *report) printUnfinished(prefix string) {
	for _, name := range slices.Sorted(maps.Keys(r.output)) {
		if strings.HasPrefix(name, prefix) {
			fmt.Fprintf(r.out, "--- UNFINISHED: %s\n%s", name, strings.Join(r.output[name], ""))
		}
	}
}

var logLine = regexp.MustCompile(`^\s+\S+:\d+: (.+)`)

// skipReason returns the last message that a test logged.
func skipReason(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if match := logLine.FindStringSubmatch(line); match != nil {
			return match[1]
		}
	}
	return "no reason given"
}

// summarize prints the slowest tests, the skipped ones and the totals. It fails unless some passed and none failed.
func (r *report) summarize() error {
	slices.SortStableFunc(r.passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Fprintln(r.out, "\nSlowest:")
	for _, e := range r.passed[:min(slowestShown, len(r.passed))] {
		fmt.Fprintf(r.out, "%6.1f s  %s\n", e.Elapsed, e.name())
	}

	byReason := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(r.skipped)) {
		byReason[r.skipped[name]] = append(byReason[r.skipped[name]], name)
	}
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		fmt.Fprintf(r.out, "\nSkipped: %s\n    %s\n", reason, strings.Join(byReason[reason], "\n    "))
	}

	fmt.Fprintf(r.out, "\n%d passed, %d failed, %d skipped\n", len(r.passed), len(r.failed), len(r.skipped))
	switch {
	case len(r.failed) > 0:
		return errors.New(strings.Join(r.failed, "\n      "))
	case len(r.passed) == 0:
		return errors.New("no test ran")
	}
	return nil
}

// checkSkips fails for each skipped test whose name matches no line of a list. The lines are patterns of path.Match.
func (r *report) checkSkips(allowed string) error {
	patterns := strings.Split(allowed, "\n")
	var all []error
	for _, name := range slices.Sorted(maps.Keys(r.skipped)) {
		matches := func(pattern string) bool {
			ok, _ := path.Match(pattern, name) // a malformed pattern allows nothing
			return ok
		}
		if !slices.ContainsFunc(patterns, matches) {
			all = append(all, fmt.Errorf("%s must run here, but was skipped: %s", name, r.skipped[name]))
		}
	}
	return errors.Join(all...)
}

// selectSkipped returns arguments of go test that run each skipped test, or the test that a skipped subtest belongs to.
func (r *report) selectSkipped() []string {
	packages, tests := map[string]bool{}, map[string]bool{}
	for name := range r.skipped {
		pkg, test, _ := strings.Cut(name, " ")
		test, _, _ = strings.Cut(test, "/")
		packages["./"+pkg], tests[test] = true, true
	}
	pattern := "^(" + strings.Join(slices.Sorted(maps.Keys(tests)), "|") + ")$"
	return append([]string{"-run", pattern}, slices.Sorted(maps.Keys(packages))...)
}
