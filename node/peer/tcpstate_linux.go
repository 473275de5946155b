package peer

import (
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	tcpEstablished = 1 // linux/include/net/tcp_states.h

	// deadRetries is the number of unacknowledged retransmissions after which a connection is dead. They are 0.2, 0.4,
	// 0.8, 1.6 and 3.2 s apart. While the peer's window is full, the kernel sends window probes on the same schedule. A
	// slow reader acknowledges those, so it does not count as dead.
	deadRetries = 5
)

// tcpState asks the kernel whether the peer has closed the connection and whether it is dead.
func tcpState(c syscall.RawConn) (ended, dead bool) {
	err := c.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != nil {
			return
		}
		ended, dead = info.State != tcpEstablished, max(info.Retransmits, info.Probes) >= deadRetries
	})
	return ended || err != nil, dead
}
