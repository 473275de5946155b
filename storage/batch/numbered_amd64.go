package batch

import "golang.org/x/sys/cpu"

var haveSIMD = cpu.X86.HasAVX2

// parseTailsAVX2 is tail.parse for blocks of four strings.
//
//go:noescape
func parseTailsAVX2(ends *uint32, blocks int, data *byte, t *tail) bool
