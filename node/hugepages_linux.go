package node

import (
	"bytes"
	"os"
	"runtime"
	"runtime/debug"
	"unsafe"

	"github.com/assaydb/assay/node/config"
	"golang.org/x/sys/unix"
)

// hugeChunkBytes is the unit in which the region is allocated. The runtime clears a whole allocation if any of its
// pages was used before, so allocating the region in one piece would sometimes touch gigabytes at startup.
const hugeChunkBytes = 16 << 20

// maxHugeRegion caps the region, which costs the runtime 0.1% of its size in metadata and 2 ms per GB.
const maxHugeRegion = 8 << 30

// HugePages backs the heap with huge pages, up to a quarter of the node's memory limit. Call it once, before the
// process allocates much.
//
// Faulting memory in 4 KiB at a time dominates a cold query in a virtual machine: decoding 160 MB takes 0.27 s without
// huge pages and 0.08 s with them. The runtime has no option for this, so HugePages allocates the region the heap will
// grow into, marks it with madvise and frees it untouched.
func HugePages(s *config.Settings) {
	if s.HugePages != "on" || !thpIsMadvise() || !canOvercommit() {
		return
	}
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // the growing region would trigger useless collections

	region := make([][]byte, min(memoryLimitOf(s)/4, maxHugeRegion)/hugeChunkBytes)
	for i := range region {
		region[i] = make([]byte, hugeChunkBytes) // never written, so never resident
		skip := -uintptr(unsafe.Pointer(unsafe.SliceData(region[i]))) % uintptr(os.Getpagesize())
		_ = unix.Madvise(region[i][skip:], unix.MADV_HUGEPAGE) // best effort; the kernel merges adjacent ranges
	}
	runtime.KeepAlive(region)
	debug.FreeOSMemory()
}

// thpIsMadvise reports whether transparent huge pages are in madvise mode.
func thpIsMadvise() bool {
	mode, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	return err == nil && bytes.Contains(mode, []byte("[madvise]"))
}

// canOvercommit reports whether the process may reserve address space it does not use.
func canOvercommit() bool {
	var limit unix.Rlimit
	strict, err := os.ReadFile("/proc/sys/vm/overcommit_memory")
	return err == nil && strict[0] != '2' && unix.Getrlimit(unix.RLIMIT_AS, &limit) == nil &&
		limit.Cur == unix.RLIM_INFINITY
}
