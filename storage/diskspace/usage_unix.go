//go:build linux || darwin

package diskspace

import "syscall"

// UsageOf returns the size of the file system that contains a path, and false if it is unknown.
func UsageOf(path string) (Usage, bool) {
	var st syscall.Statfs_t
	if syscall.Statfs(path, &st) != nil || st.Blocks == 0 {
		return Usage{}, false
	}
	//nolint:unconvert // the types differ between systems
	return Usage{Free: int64(st.Bavail) * int64(st.Bsize), Total: int64(st.Blocks) * int64(st.Bsize)}, true
}

// Allocated returns the disk space that a file occupies, or 0.
func Allocated(path string) int64 {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil {
		return 0
	}
	return st.Blocks * 512
}

// SameDisk reports whether two paths are known to lie on one file system.
func SameDisk(a, b string) bool {
	var x, y syscall.Stat_t
	return syscall.Stat(a, &x) == nil && syscall.Stat(b, &y) == nil && x.Dev == y.Dev
}
