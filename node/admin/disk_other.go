//go:build !linux && !darwin

package admin

// DiskOf returns the usage of the file system that contains a directory, or nil if it is unknown.
func DiskOf(string) *Disk { return nil }
