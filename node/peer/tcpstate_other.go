//go:build !linux

package peer

import "syscall"

// tcpState is unsupported on this platform; failures surface in reads and writes.
func tcpState(syscall.RawConn) (ended, dead bool) { return false, false }
