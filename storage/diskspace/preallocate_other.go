//go:build !linux

package diskspace

// Preallocate does nothing on this platform, so a full disk can stop the catalog.
func Preallocate(string, int64) error { return nil }
