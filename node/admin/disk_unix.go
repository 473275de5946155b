//go:build linux || darwin

package admin

import "syscall"

// DiskOf returns the usage of the file system that contains a directory, or nil if it is unknown.
func DiskOf(dir string) *Disk {
	var st syscall.Statfs_t
	if syscall.Statfs(dir, &st) != nil {
		return nil
	}
	//nolint:unconvert // the types differ between systems
	return &Disk{Free: int64(st.Bavail) * int64(st.Bsize), Total: int64(st.Blocks) * int64(st.Bsize)}
}
