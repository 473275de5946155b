package node

import "golang.org/x/sys/unix"

// physicalMemory returns the machine's memory in bytes, or 0.
func physicalMemory() int64 {
	bytes, _ := unix.SysctlUint64("hw.memsize")
	return int64(bytes)
}
