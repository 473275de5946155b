package segment

import "testing"

// SkipIfShort skips what one goroutine does alone: the short form is for the race detector.
func SkipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("the long form does this")
	}
}
