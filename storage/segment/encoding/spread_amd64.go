package encoding

import "golang.org/x/sys/cpu"

// spreadCodesAVX2 fills the last blocks >= 1 of eight rows, from the back, and returns how many dense codes are left.
//
//go:noescape
func spreadCodesAVX2(codes *int32, valid *byte, rows, blocks, dense int) int

// spreadCodesSIMD does the part of SpreadRows that fills whole blocks. It returns the rows and dense codes left.
func spreadCodesSIMD(codes []int32, valid []byte, dense int) (int, int) {
	n := len(valid)
	if !cpu.X86.HasAVX2 || n < 8 {
		return n, dense
	}
	return n % 8, spreadCodesAVX2(&codes[:n][0], &valid[0], n, n/8, dense)
}
