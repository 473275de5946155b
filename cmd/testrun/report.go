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
	slowSeconds  = 1

	integrationReason = "make integration runs it" // see testtier.Integration
)

// event is a line of go test -json; see `go doc test2json` and `go help buildjson`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
	Key, Value                    string  // of an attribute
	ImportPath, FailedBuild       string  // both name a compilation
}

// name is "PACKAGE TEST". For the package itself it is the prefix of all its tests' names.
func (e event) name() string { return strings.TrimPrefix(e.Package, module) + " " + e.Test }

// report follows one run. Its maps are by the names of events.
type report struct {
	out      io.Writer
	progress *progress

	output   map[string][]string // of the tests and packages that have not ended
	compiler map[string][]string // by compilation
	runs     map[string]int
	passed   []event // without subtests
	failed   []*failure
	skipped  map[string]string // reasons
	small    map[string]bool   // tests that have called testtier.Small
	untested []string          // packages without tests
}

func newReport(out io.Writer) *report {
	return &report{
		out: out, progress: newProgress(out), output: map[string][]string{}, compiler: map[string][]string{},
		runs: map[string]int{}, skipped: map[string]string{}, small: map[string]bool{},
	}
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

		r.progress.follow(e)
		switch e.Action {
		case "build-output":
			r.compiler[e.ImportPath] = append(r.compiler[e.ImportPath], e.Output)
		case "run":
			r.runs[e.name()]++
			r.output[e.name()] = nil // which marks it as unfinished
		case "attr":
			if e.Key == "size" && e.Value == "small" {
				r.small[e.name()] = true
			}
		case "output":
			if !strings.HasPrefix(e.Output, "=== ") {
				r.output[e.name()] = append(r.output[e.name()], e.Output)
			}
		case "pass", "fail", "skip":
			lines := r.output[e.name()]
			delete(r.output, e.name())
			if e.Test == "" {
				r.endPackage(e, lines)
			} else {
				r.endTest(e, lines)
			}
		}
	}
}

func (r *report) endTest(e event, lines []string) {
	switch {
	case e.Action == "fail":
		r.fail(e.name(), e.name()+"/", lines)
	case e.Action == "skip":
		r.skipped[e.name()] = skipReason(lines)
	case !strings.Contains(e.Test, "/"):
		r.passed = append(r.passed, e)
	}
}

func (r *report) endPackage(e event, lines []string) {
	pkg := strings.TrimSpace(e.name())
	switch {
	case e.Action == "skip":
		r.untested = append(r.untested, pkg)
	case e.Action == "fail":
		r.failUnfinished(e.name())
		// Many packages fail for one error of the compiler. The first of them shows it.
		compiler, isNew := r.compiler[e.FailedBuild]
		delete(r.compiler, e.FailedBuild)
		if e.FailedBuild == "" || isNew {
			r.fail(e.name(), e.name(), slices.Concat(compiler, lines))
		}
		r.progress.endPackage(e, "FAIL  "+pkg)
	default:
		// go test ends with "ok", the package, and the time or "(cached)", which a remark or the coverage may follow.
		_, result, _ := strings.Cut(strings.Join(lines[max(0, len(lines)-1):], ""), e.Package)
		if strings.Contains(result, "[no tests to run]") { // a test passes if -run matches none of its subtests
			r.passed = slices.DeleteFunc(r.passed, func(test event) bool { return test.Package == e.Package })
		}
		r.progress.endPackage(e, "ok    "+pkg+" "+strings.Join(strings.Fields(result), " "))
	}
}

// failUnfinished fails the tests of a package that a timeout or a crash has cut off. The output shows which of them is
// at fault, so the silent ones are left out unless nothing has failed.
func (r *report) failUnfinished(prefix string) {
	var silent []string
	for _, name := range slices.Sorted(maps.Keys(r.output)) {
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		if lines := r.output[name]; len(lines) > 0 {
			r.fail(name, name+"/", append([]string{"    (it did not finish)\n"}, lines...))
		} else {
			silent = append(silent, name)
		}
		delete(r.output, name)
	}

	if !r.hasFailed(prefix) {
		for _, name := range silent {
			r.fail(name, name+"/", []string{"    (it did not finish)\n"})
		}
	}
}

func (r *report) hasFailed(prefix string) bool {
	return slices.ContainsFunc(r.failed, func(f *failure) bool { return strings.HasPrefix(f.name, prefix) })
}

// fail records and prints a failure, unless it only follows from that of a part, whose name begins with parts.
func (r *report) fail(name, parts string, lines []string) {
	message := withoutVerdicts(lines)
	if len(message) == 0 && r.hasFailed(parts) {
		return
	}

	r.progress.print("FAIL  " + name + "\n" + strings.TrimSuffix(strings.Join(message, ""), "\n"))
	if i := slices.IndexFunc(r.failed, func(f *failure) bool { return f.name == name }); i >= 0 {
		r.failed[i].times++
	} else {
		r.failed = append(r.failed, &failure{name: name, times: 1, message: message})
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

// summarize prints the slowest tests, the skipped ones, the failures and the totals. It fails unless some tests passed
// and none failed.
func (r *report) summarize(repeat repeater) error {
	if len(r.passed)+len(r.failed)+len(r.skipped) == 0 {
		return r.errNoTests()
	}
	r.printSlowest()
	r.printSkipped()
	for _, f := range r.failed {
		f.print(r.out, r.runs[f.name], repeat)
	}

	fmt.Fprintf(r.out, "\n%d passed, %d failed, %d skipped\n", len(r.passed), len(r.failed), len(r.skipped))
	var names []string
	for _, f := range r.failed {
		names = append(names, strings.TrimSpace(f.name))
	}
	switch {
	case len(names) > 0:
		return errors.New(strings.Join(names, "\n      "))
	case len(r.passed) == 0:
		return r.errNoTests()
	}
	return nil
}

func (r *report) errNoTests() error {
	message := "no test ran"
	if len(r.skipped) > 0 {
		message += "; SIZE=full runs those of make integration, if their tools are installed"
	}
	for _, pkg := range r.untested {
		if command := commandThatTests(pkg); command != "" {
			message += fmt.Sprintf("\n%s has no tests of its own. Test it with: %s", pkg, command)
		}
	}
	return errors.New(message)
}

func (r *report) printSlowest() {
	slices.SortStableFunc(r.passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	if len(r.passed) == 0 || r.passed[0].Elapsed < slowSeconds {
		return
	}
	fmt.Fprintln(r.out, "\nSlowest:")
	for _, e := range r.passed[:min(slowestShown, len(r.passed))] {
		if e.Elapsed >= slowSeconds {
			fmt.Fprintf(r.out, "%6.1f s  %s\n", e.Elapsed, e.name())
		}
	}
}

func (r *report) printSkipped() {
	byReason := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(r.skipped)) {
		byReason[r.skipped[name]] = append(byReason[r.skipped[name]], name)
	}

	// The tests of the other tier are skipped on purpose, and their long list would bury the others.
	integration := 0
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		if strings.HasPrefix(reason, integrationReason) {
			integration += len(byReason[reason])
		} else {
			fmt.Fprintf(r.out, "\nSkipped: %s\n    %s\n", reason, strings.Join(byReason[reason], "\n    "))
		}
	}
	if integration > 0 {
		fmt.Fprintf(r.out, "\nSkipped: %d that make integration runs\n", integration)
	}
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
