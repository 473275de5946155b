package peer

import (
	"log/slog"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/storage/errs"
)

// Config configures a Network. Its functions are called often and concurrently, and must not block.
type Config struct {
	Listen    string // HOST:PORT; port 0 picks a free port
	Advertise string // address that peers dial; defaults to the listen address
	Identity  *certs.Identity
	Logger    *slog.Logger

	// Known reports whether the local catalog lists a node. A joining node, whose catalog is empty, must return true so
	// that its future leader can reach it.
	Known func(node string) bool
	// Vouches reports whether this node vouches for another. Unlike Known it must return false while the catalog is
	// empty, or other members would admit every caller too. It defaults to Known.
	Vouches func(node string) bool
	// Members returns the IDs of the members to ask about unknown nodes. Nil disables vouching.
	Members func() []string
	// Address returns a node's peer address, from the catalog or, before it has joined, from gossip.
	Address func(node string) (string, bool)

	// RaftPath is the prefix of Raft's own calls, such as forwarded commands. Like its streams, they are exempt from
	// the limits on connections.
	RaftPath string

	Limits Limits
}

// Limits bounds the resources that peers can consume. Zero selects the default, given in parentheses.
//
// What one node opens to another depends on its concurrent queries, not on their size or on the number of nodes: each
// takes a lease, and two fragments for each running stage. PerNode is ten times what 16 queries need. Handshakes lets
// each of 100 nodes dial ten connections at the same moment.
type Limits struct {
	Connections int           // inbound, in total (4096, and 128 for each member)
	PerNode     int           // inbound, per node (512); the excess gets a Busy error
	Handshakes  int           // concurrent handshakes (1024); the excess waits in the listen backlog
	Handshake   time.Duration // timeout for TLS and for a request header (10 s)
	Idle        time.Duration // timeout for an idle connection (3 min)
	Age         time.Duration // connection lifetime, so that renewed certificates take effect (1 h)
}

func (l *Limits) setDefaults() {
	for _, n := range []struct {
		at       *int
		fallback int
	}{{&l.PerNode, 512}, {&l.Handshakes, 1024}} {
		if *n.at == 0 {
			*n.at = n.fallback
		}
	}
	for _, d := range []struct {
		at       *time.Duration
		fallback time.Duration
	}{{&l.Handshake, 10 * time.Second}, {&l.Idle, 3 * time.Minute}, {&l.Age, time.Hour}} {
		if *d.at == 0 {
			*d.at = d.fallback
		}
	}
}

func (c *Config) complete() error {
	if c.Identity == nil || c.Known == nil || c.Address == nil {
		return errs.New(errs.Internal, "bad-config", "BUG: a peer network needs Identity, Known and Address")
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Vouches == nil {
		c.Vouches = c.Known
	}
	c.Limits.setDefaults()
	return nil
}
