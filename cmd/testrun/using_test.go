package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

func TestTestsAreSelectedByTheirSource(t *testing.T) {
	dir := t.TempDir()
	for name, source := range map[string]string{
		"a_test.go": `package a
			func TestDirect(t *T) { draw.Cases(t) }
			func TestThroughTwoHelpers(t *T) { t.Run("", func(t *T) { outer(t) }) }
			// TestOnlyInItsComment does not call draw.Cases.
			func TestOnlyInItsComment(t *T) { t.inner() }
			func BenchmarkDirect(b *B) { draw.Cases(b) }`,
		"b_test.go": `package a
			func outer(t *T) { inner(t) }
			func inner(t *T) { draw.Cases(t); outer(t) }`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	got, err := testsUsingIn(dir, regexp.MustCompile(`draw\.Cases`))
	if want := []string{"TestDirect", "TestThroughTwoHelpers"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
