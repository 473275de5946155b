package batch

import (
	"github.com/assaydb/assay/storage/decimal"
	"golang.org/x/sys/cpu"
)

var haveSIMD = cpu.X86.HasAVX2

// parseTailsAVX2 is tail.parse for blocks of four strings.
//
//go:noescape
func parseTailsAVX2(ends *uint32, blocks int, data *byte, t *tail) bool

// formatUUIDsAVX2 writes the texts of n > 0 UUIDs, one after the other.
//
//go:noescape
func formatUUIDsAVX2(dst *byte, src *decimal.Int128, n int, l *uuidLayout)
