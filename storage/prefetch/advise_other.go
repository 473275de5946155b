//go:build !linux

package prefetch

func advise(uintptr, Range) {}
