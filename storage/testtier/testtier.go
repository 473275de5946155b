// Package testtier sorts tests into the two tiers: `make test`, which passes -short and needs only Go, and
// `make integration`, which runs every test at full size.
package testtier

import "testing"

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
