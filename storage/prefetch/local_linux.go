package prefetch

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// adviceBytes is small because Linux cuts each advice to the larger of the device's read-ahead and request sizes.
const adviceBytes = 256 << 10

func advise(fd uintptr, r Range) {
	for at := r.Offset; at < r.end(); at += adviceBytes {
		_ = unix.Fadvise(int(fd), at, min(adviceBytes, r.end()-at), unix.FADV_WILLNEED) // only a hint
	}
}

// isUncached reports whether the kernel says that it lacks most of a range. It cannot before Linux 6.5.
func isUncached(fd uintptr, r Range) bool {
	var stat unix.Cachestat_t
	err := unix.Cachestat(uint(fd), &unix.CachestatRange{Off: uint64(r.Offset), Len: uint64(r.Bytes)}, &stat, 0)
	return err == nil && 2*int64(stat.Cache)*int64(os.Getpagesize()) < r.Bytes
}

// readDirect reads past the kernel's cache and returns how many bytes it got. It opens the file by its descriptor,
// since the name may lead to another by now.
func readDirect(fd uintptr, p []byte, offset int64) int {
	direct, err := unix.Open("/proc/self/fd/"+strconv.Itoa(int(fd)), unix.O_RDONLY|unix.O_DIRECT|unix.O_CLOEXEC, 0)
	if err != nil {
		return 0
	}
	defer unix.Close(direct) //nolint:errcheck // read-only

	n, _ := unix.Pread(direct, p, offset) // -1 after an error
	return max(n, 0)
}
