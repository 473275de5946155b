package node

import (
	"cmp"
	"os"

	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/storage"
)

// fallbackMemory is assumed when the machine's memory cannot be determined.
const fallbackMemory = 2 << 30

// MachineMemory returns the machine's memory in bytes, or the limit of this process's cgroup if that is lower.
func MachineMemory() int64 {
	return min(cmp.Or(physicalMemory(), fallbackMemory), cgroupMemoryLimit(os.DirFS("/")))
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

// loadMemory returns the budget within which loads keep their files and rows off the disk.
func (n *Node) loadMemory() int64 { return n.memoryLimit() / 8 }

// indexCacheBytes returns the budget for the footers and indexes of segments, which comes out of the share of loads.
func (n *Node) indexCacheBytes() int64 {
	return max(storage.DefaultIndexCacheBytes, n.memoryLimit()/32)
}

// resultCacheBytes returns the result cache's budget, which comes out of the share of loads.
func (n *Node) resultCacheBytes() int64 {
	if n.settings.ResultCache == "off" {
		return 0
	}
	return min(cmp.Or(n.settings.ResultCacheMemory, n.memoryLimit()/32), n.memoryLimit()/8)
}
