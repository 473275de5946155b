//go:build !linux && !darwin

package node

func physicalMemory() int64 { return 0 }
