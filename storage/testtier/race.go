//go:build race

package testtier

// Race reports whether the race detector is on. It makes a sync.Pool drop items at random, so more is allocated.
const Race = true
