//go:build !linux

package prefetch

func advise(uintptr, Range)                 {}
func isUncached(uintptr, Range) bool        { return false }
func readDirect(uintptr, []byte, int64) int { return 0 }
