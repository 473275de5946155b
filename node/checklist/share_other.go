//go:build !linux

package checklist

// isNetworkShare cannot tell here, and leaves the step open.
func isNetworkShare(string) bool { return false }
