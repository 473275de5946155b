package segment

import "testing"

// SkipIfShort skips a single-threaded test in short mode, which is meant for the race detector.
func SkipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("the long form does this")
	}
}
