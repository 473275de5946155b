// Package testtier gives tests their tier and their size. `make test` passes -short, needs only Go, and takes the small
// size. `make test-medium` repeats the tests that have a small size at their medium one. `make integration` runs every
// test at full size.
package testtier

import (
	"hash/crc32"
	"maps"
	"os"
	"slices"
	"testing"
)

// Integration skips a test in `make test`, even if its tools are installed. why completes a sentence that begins with
// "it", such as "needs MariaDB".
func Integration(t testing.TB, why string) {
	t.Helper()
	if testing.Short() {
		t.Skip("make integration runs it: it " + why)
	}
}

// Scaled returns a number of random cases, or of expected hits among them: n, or a tenth of it in `make test`.
func Scaled(n int) int {
	if testing.Short() {
		return max(1, n/10)
	}
	return n
}

// Small reports whether a test that would take seconds should take its small size, as it does in `make test`. The test
// must assert the same at every size. Calling Small marks it, so that CI runs it again with `make test-medium`.
func Small(t testing.TB) bool {
	if !testing.Short() || os.Getenv("ASSAY_TEST_SIZE") == "medium" {
		return false
	}
	t.Attr("size", "small") // for cmd/testrun
	return true
}

// Size returns small if the test is Small, and otherwise usual.
func Size(t testing.TB, small, usual int) int {
	if Small(t) {
		return small
	}
	return usual
}

// OneIn returns every nth case if the test is Small, and otherwise all. The test's name decides which is the first, so
// each run takes the same cases, and the subtests of one test take different ones.
func OneIn[T any](t testing.TB, n int, cases []T) []T {
	if !Small(t) || len(cases) == 0 {
		return cases
	}
	var some []T
	for i := int(crc32.ChecksumIEEE([]byte(t.Name())) % uint32(min(n, len(cases)))); i < len(cases); i += n {
		some = append(some, cases[i])
	}
	return some
}

// OneNameIn is OneIn for named cases.
func OneNameIn[T any](t testing.TB, n int, cases map[string]T) map[string]T {
	some := map[string]T{}
	for _, name := range OneIn(t, n, slices.Sorted(maps.Keys(cases))) {
		some[name] = cases[name]
	}
	return some
}
