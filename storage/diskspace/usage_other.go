//go:build !linux && !darwin

package diskspace

// UsageOf returns the size of the file system that contains a path, and false if it is unknown.
func UsageOf(string) (Usage, bool) { return Usage{}, false }

// Allocated returns the disk space that a file occupies, or 0.
func Allocated(string) int64 { return 0 }

// SameDisk reports whether two paths are known to lie on one file system.
func SameDisk(_, _ string) bool { return false }
