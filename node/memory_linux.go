package node

import (
	"os"
	"strconv"
	"strings"
)

// physicalMemory returns the machine's memory in bytes, or 0. Unlike sysinfo(2), the file reflects an LXC container.
func physicalMemory() int64 {
	raw, _ := os.ReadFile("/proc/meminfo")
	for line := range strings.Lines(string(raw)) {
		if words := strings.Fields(line); len(words) == 3 && words[0] == "MemTotal:" {
			kib, _ := strconv.ParseInt(words[1], 10, 64)
			return kib << 10
		}
	}
	return 0
}
