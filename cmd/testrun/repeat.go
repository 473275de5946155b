package main

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// repeater writes the command that runs one test again, in the way in which this run has.
type repeater struct {
	make    string   // such as "make test"; if empty, the command is go test
	args    []string // of go test
	environ []string
}

// testVariable matches the settings of the environment that the Makefile gives the tests.
var testVariable = regexp.MustCompile(`^(CGO_ENABLED|GOFLAGS|RAPID_\w+|AWS_EC2_METADATA_DISABLED|` +
	`ASSAY_(TEST_SIZE|SOAK|VERSITYGW|\w+_TOOLS|NFPM|SUPERSET|IBIS|R|ENGINES))=.`)

// command returns the command for a test, or for the whole package if test is empty.
func (r repeater) command(pkg, test string) string {
	if r.make != "" {
		if test == "" {
			return r.make + " PKG=./" + pkg
		}
		return r.make + " PKG=./" + pkg + " RUN=" + shellWord(exactPattern(test))
	}

	var words []string
	for _, setting := range r.environ {
		if name, value, _ := strings.Cut(setting, "="); testVariable.MatchString(setting) {
			words = append(words, name+"="+shellWord(value))
		}
	}
	slices.Sort(words)
	words = append(words, "go", "test", "-count=1")
	for _, arg := range r.args {
		if arg == "-short" || arg == "-race" {
			words = append(words, arg)
		}
	}
	if test != "" {
		words = append(words, "-run", shellWord(exactPattern(test)))
	}
	return strings.Join(append(words, "./"+pkg), " ")
}

// exactPattern returns the -run pattern of one test. Each level of subtests has its own: TestA/x=1 is ^TestA$/^x=1$.
func exactPattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

var plainWord = regexp.MustCompile(`^[\w./=-]+$`)

func shellWord(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// selectTests returns arguments of go test that run each named test, or the test that a named subtest belongs to.
func selectTests[V any](byName map[string]V) []string {
	packages, tests := map[string]bool{}, map[string]bool{}
	for name := range byName {
		pkg, test, _ := strings.Cut(name, " ")
		test, _, _ = strings.Cut(test, "/")
		packages["./"+pkg], tests[test] = true, true
	}
	pattern := "^(" + strings.Join(slices.Sorted(maps.Keys(tests)), "|") + ")$"
	return append([]string{"-run", pattern}, slices.Sorted(maps.Keys(packages))...)
}
