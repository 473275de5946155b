package node

import (
	"cmp"
	"os"
	"strconv"
	"strings"

	"github.com/assaydb/assay/node/config"
)

// fallbackMemory is assumed when the machine's memory cannot be determined.
const fallbackMemory = 2 << 30

// MachineMemory returns the machine's memory in bytes, or the cgroup limit if that is lower.
func MachineMemory() int64 {
	total := int64(fallbackMemory)
	if raw, err := os.ReadFile("/proc/meminfo"); err == nil {
		for line := range strings.Lines(string(raw)) {
			if words := strings.Fields(line); len(words) == 3 && words[0] == "MemTotal:" {
				if kib, err := strconv.ParseInt(words[1], 10, 64); err == nil {
					total = kib << 10
				}
			}
		}
	}

	for _, name := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		raw, err := os.ReadFile(name)
		if err != nil {
			continue
		}
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(raw)), 10, 64); err == nil && limit > 0 &&
			limit < total {
			total = limit
		}
	}
	return total
}

// Memory returns the named gauge in bytes: "granted" (running queries), "hot" (cached pages and dictionaries),
// "results" (cached ones) or "limit".
func (n *Node) Memory(what string) float64 {
	switch what {
	case "granted":
		return float64(n.grant.Used())
	case "hot":
		return float64(n.store.PageCacheBytes())
	case "results":
		return float64(n.engine.CachedBytes())
	case "limit":
		return float64(n.memoryLimit())
	}
	panic("BUG: unknown memory gauge " + what)
}

// memoryLimit returns the node's soft memory limit, by default half of the machine's memory.
func (n *Node) memoryLimit() int64 { return memoryLimitOf(n.settings) }

func memoryLimitOf(s *config.Settings) int64 {
	if s.Memory > 0 {
		return s.Memory
	}
	return MachineMemory() / 2
}

// collectorLimit leaves headroom for memory the collector does not count: the binary itself, and freed pages the OS has
// yet to reclaim.
func collectorLimit(memory int64) int64 { return memory - min(memory/16, 64<<20) }

func (n *Node) queryMemory() int64 {
	if n.settings.QueryMemory > 0 {
		return n.settings.QueryMemory
	}
	return n.memoryLimit() / 4
}

// pageCacheBytes returns the page cache's budget. Queries get half of the memory; the remainder is for loads.
func (n *Node) pageCacheBytes() int64 { return n.memoryLimit() / 5 }

// resultCacheBytes returns the result cache's budget, which comes out of the share of loads.
func (n *Node) resultCacheBytes() int64 {
	if n.settings.ResultCache == "off" {
		return 0
	}
	return min(cmp.Or(n.settings.ResultCacheMemory, n.memoryLimit()/32), n.memoryLimit()/8)
}
