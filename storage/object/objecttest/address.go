package objecttest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
)

// Ports come from below the ephemeral range, so that nothing else takes one while its server is down.
const lowestPort, portCount = 10_000, 22_000

var (
	portOffset = rand.IntN(portCount) // keeps test processes apart
	portsGiven atomic.Int64
)

// FreeAddress returns a loopback address that is free now, and that no other test of the process gets even before its
// server has started.
func FreeAddress(t testing.TB) string {
	t.Helper()
	for range 100 {
		address := fmt.Sprint("127.0.0.1:", lowestPort+(portOffset+int(portsGiven.Add(1)))%portCount)
		if l, err := net.Listen("tcp", address); err == nil {
			l.Close()
			return address
		}
	}
	t.Fatal("no port is free")
	return ""
}
