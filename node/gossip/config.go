package gossip

import (
	"log/slog"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// DefaultPort applies to join addresses without a port.
const DefaultPort = 7946

// Config configures a Gossip.
type Config struct {
	Node      string // id of this node
	Bind      string // HOST:PORT for TCP and UDP; port 0 picks a free port
	Advertise string // HOST[:PORT]; defaults to Bind, or to a private address if Bind is a wildcard
	Keys      string // path of gossip.key
	Meta      Meta   // metadata to advertise

	// Join lists seed nodes as HOST[:PORT], or as @FILE with one per line. A host may have several addresses. Files and
	// DNS are consulted on every round.
	Join []string
	// Member reports whether the catalog lists a node; other nodes are not retried. It must not block. If nil, all
	// nodes are retried.
	Member func(node string) bool
	// AddressFile optionally names a file that persists known addresses across restarts.
	AddressFile string

	Logger *slog.Logger
	// ProbeInterval is the probe interval, from which all other timings derive. The default is one second.
	ProbeInterval time.Duration

	Failures *loop.Failures // optional
}

// memberlistConfig returns settings tuned for nodes under query load.
func (c *Config) memberlistConfig() (*memberlist.Config, error) {
	host, port, err := resolve(c.Bind, 0)
	if err != nil {
		return nil, err
	}

	m := memberlist.DefaultLANConfig()
	m.Name, m.BindAddr, m.BindPort, m.AdvertisePort = c.Node, host, port, port
	if c.Advertise != "" {
		if m.AdvertiseAddr, m.AdvertisePort, err = resolve(c.Advertise, port); err != nil {
			return nil, err
		}
	}

	m.ProbeInterval, m.ProbeTimeout, m.GossipInterval = c.ProbeInterval, c.ProbeInterval/2, c.ProbeInterval
	m.PushPullInterval, m.GossipToTheDeadTime, m.TCPTimeout = 15*c.ProbeInterval, 30*c.ProbeInterval, 5*c.ProbeInterval
	m.DeadNodeReclaimTime = 3 * c.ProbeInterval // a node may come back with another address
	return m, nil
}

// resolve converts HOST[:PORT] to the IP address and port that memberlist requires.
func resolve(text string, fallback int) (host string, port int, err error) {
	host, service, err := net.SplitHostPort(text)
	if err != nil {
		host, service = text, strconv.Itoa(fallback)
	}
	if host == "" {
		host = "0.0.0.0"
	}

	port, err = strconv.Atoi(service)
	if err != nil || port < 0 || port > 65535 {
		return "", 0, errs.New(errs.Invalid, "bad-setting", "gossip: %q is not HOST:PORT", text)
	}

	ip, err := net.ResolveIPAddr("ip", host)
	if err != nil {
		return "", 0, errs.New(errs.Invalid, "bad-setting", "gossip: %q: %w", text, err)
	}
	return ip.String(), port, nil
}
