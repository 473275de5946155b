//go:build !amd64

package encoding

func addDeltasSIMD([]int64, []byte, uint, int64, int64) int { return 0 }
