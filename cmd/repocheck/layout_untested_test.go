package repocheck

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A package without tests names a command whose tests exist and reach it. `make quick` runs that command.
func TestLayoutUntestedPackagesNameTheirTests(t *testing.T) {
	product, tests := importGraphs(t)
	commands, testNames := map[string][]string{}, map[string][]string{}
	for _, s := range sources(t) {
		if s.test {
			testNames[s.dir] = append(testNames[s.dir], Captures(`(?m)^func (Test\w+)\(`, s.text)...)
		} else if strings.Contains(s.text, "// Test it with: ") {
			commands[s.dir] = append(commands[s.dir], Captures(`(?m)^// Test it with: (make test .+)$`, s.text)...)
		}
	}

	for _, dir := range slices.Sorted(maps.Keys(product)) {
		if _, hasTests := tests[dir]; hasTests {
			continue
		}
		if len(commands[dir]) != 1 {
			t.Errorf(`%s has no tests: add some, or end its comment with "Test it with: make test PKG=./OTHER"`, dir)
			continue
		}

		command := commands[dir][0]
		packages := Captures(`(\./[\w/]+)`, command)
		if len(packages) == 0 {
			t.Errorf("%s: %s names no package", dir, command)
		}
		selected := regexp.MustCompile(strings.Join(Captures(`RUN='?([\w|]+)`, command), ""))
		isThis := func(name string) bool { return name == dir || name == module && dir == "." }
		for _, tester := range packages {
			tester = path.Clean(tester)
			if !slices.ContainsFunc(testNames[tester], selected.MatchString) {
				t.Errorf("%s: %s runs no test of %s", dir, command, tester)
			} else if product.chain(slices.Concat(product[tester], tests[tester]), isThis) == nil {
				t.Errorf("%s: the tests of %s do not import it", dir, tester)
			}
		}
	}
}
