//go:build !linux

package logstore

// preallocate does nothing on this platform, so a full disk can stop the catalog.
func preallocate(string, int64) error { return nil }
