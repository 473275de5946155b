//go:build !amd64

package encoding

func spreadCodesSIMD(_ []int32, valid []byte, dense int) (int, int) { return len(valid), dense }
