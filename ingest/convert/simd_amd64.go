package convert

import (
	"github.com/assaydb/assay/ingest/csvscan"
	"golang.org/x/sys/cpu"
)

var haveSIMD = cpu.X86.HasAVX2 && cpu.X86.HasAES && cpu.X86.HasBMI1 && cpu.X86.HasBMI2

// probe is like probeScalar, but may use another hash function. data must have csvscan.Padding bytes of spare capacity.
func (t *cellTable) probe(data []byte, cells []csvscan.Field, codes []int32) (known int, hash uint32) {
	if !haveSIMD {
		return t.probeScalar(data, cells, codes)
	}
	_ = data[:len(data)+csvscan.Padding]
	return probeAVX2(t, data, cells, codes[:len(cells)])
}

// shapesSIMD applies shapeOf to leading cells and returns their number. It stops at a cell near an end of data.
func shapesSIMD(data []byte, cells []csvscan.Field, point byte, shapes []shape, digits []int64) int {
	if !haveSIMD {
		return 0
	}
	return shapesAVX2(data, cells, shapes[:len(cells)], digits[:len(cells)], point)
}

//go:noescape
func probeAVX2(t *cellTable, data []byte, cells []csvscan.Field, codes []int32) (known int, hash uint32)

//go:noescape
func shapesAVX2(data []byte, cells []csvscan.Field, shapes []shape, digits []int64, point byte) int
