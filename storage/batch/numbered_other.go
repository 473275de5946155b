//go:build !amd64

package batch

const haveSIMD = false

func parseTailsAVX2(*uint32, int, *byte, *tail) bool { return false }
