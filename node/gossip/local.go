package gossip

import (
	"context"
	"log/slog"
	"net"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// LocalHost returns the IP address at which the nodes of a join list can reach this machine. In order of preference,
// that is its own entry in the list, the source of its route to another entry, or its first interface's address.
// Loopback counts only if the whole list is local, because many systems resolve their own name to 127.0.1.1.
func LocalHost(ctx context.Context, join []string) (string, error) {
	seeds := seedList{join, 5 * time.Second, slog.New(slog.DiscardHandler)}
	var routed, loopback net.IP
	allLocal := true
	for _, name := range seeds.names() {
		local := false
		for _, address := range seeds.lookUp(ctx, name) {
			switch from, to := route(address); {
			case from == nil:
			case from.IsLoopback():
				local = true
				if loopback.To4() == nil {
					loopback = from
				}
			case from.Equal(to):
				return from.String(), nil
			case routed == nil:
				routed = from
			}
		}
		allLocal = allLocal && local
	}

	switch {
	case routed != nil:
		return routed.String(), nil
	case loopback != nil && allLocal:
		return loopback.String(), nil
	}
	return interfaceHost()
}

// route returns both ends of the route to an address, or nil. Connecting a UDP socket sends nothing.
func route(address string) (from, to net.IP) {
	c, err := net.Dial("udp", address)
	if err != nil {
		return nil, nil
	}
	defer c.Close()
	return c.LocalAddr().(*net.UDPAddr).IP, c.RemoteAddr().(*net.UDPAddr).IP
}

func interfaceHost() (string, error) {
	interfaces, _ := net.Interfaces() // the advice is the same if they cannot be listed
	for _, i := range interfaces {
		addresses, _ := i.Addrs()
		for _, a := range addresses {
			if n, ok := a.(*net.IPNet); ok && i.Flags&net.FlagRunning != 0 && n.IP.IsGlobalUnicast() {
				return n.IP.String(), nil
			}
		}
	}
	return "", errs.New(errs.Invalid, "no-address", "found no address at which other nodes can reach this machine").
		WithHint("set the address to publish with --advertise")
}
