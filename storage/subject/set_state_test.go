package subject

import (
	"fmt"
	"testing"
)

func TestStateChangesWithTheAnswersForASource(t *testing.T) {
	sources := []string{"H1", " H1 ", "H2", "", SeveralSources}
	var b SetBuilder
	b.Add("H9", "first")
	for i := range 200 {
		before := b.Set()
		identifier := fmt.Sprint("P", i)
		b.Add(sources[i%len(sources)], identifier)
		after := b.Set()

		for _, source := range sources {
			was, _ := before.StateOf([]byte(source))
			is, known := after.StateOf([]byte(source))
			if hides := after.Has([]byte(source), []byte(identifier)); !known || hides != (was != is) {
				t.Fatalf("entry %d hides somebody at %q: %t; the state changed: %t", i, source, hides, was != is)
			}
		}
	}

	b.checksums = nil // as release 0.4 builds it
	if _, known := b.Set().StateOf([]byte("H1")); known {
		t.Error("a set without checksums has a state")
	}
}
