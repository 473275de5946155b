package consensus

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/hashicorp/raft"
	"github.com/zeebo/xxh3"
)

// Network carries Raft's streams between the nodes of a cluster.
type Network interface {
	Accept() (net.Conn, error)                                        // an incoming stream
	Dial(ctx context.Context, node, address string) (net.Conn, error) // to a node at a peer address
	Close() error
	Addr() net.Addr // the advertised address
}

const (
	// streamTimeout limits one RPC. Raft scales it up for large snapshots.
	streamTimeout = 5 * time.Second
	idleStreams   = 3 // pooled per node
)

// streamLayer adapts a Network to raft.StreamLayer. Every stream starts with a handshake that names the intended
// cluster and node. Without it, a node that inherited an address could acknowledge entries on behalf of its previous
// owner.
type streamLayer struct {
	Network
	node        string
	log         *slog.Logger
	find        func(node string) string
	catalog     func() *catalog.Snapshot
	cluster     atomic.Pointer[clusterID] // nil until this node has joined
	raft        atomic.Pointer[raft.Raft]
	lastRefusal atomic.Int64 // when a refusal was last logged, Unix seconds

	mu     sync.Mutex
	open   map[*stream]struct{}
	closed bool
}

// ServerAddr returns a node's address as "id@host:port", so that Dial knows which node to expect.
func (s *streamLayer) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(string(id) + "@" + s.addressOf(string(id))), nil
}

// addressOf returns a node's preferred address.
func (s *streamLayer) addressOf(node string) string {
	if all := s.addresses(node); len(all) > 0 {
		return all[0]
	}
	return ""
}

// addresses lists a node's candidate addresses: from the catalog, from Config.Find, and from Raft's configuration,
// which covers members that a restarting node's catalog does not have yet.
func (s *streamLayer) addresses(node string) (all []string) {
	add := func(address string) {
		if address != "" && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	if node == s.node {
		return []string{s.Addr().String()}
	}
	if m, ok := s.catalog().Member(node); ok {
		add(m.Address)
	}

	if s.find != nil {
		add(s.find(node))
	}
	if server := serverOf(s.raft.Load(), node); server != nil {
		_, address := splitAddress(server.Address)
		add(address)
	}
	return all
}

// serverOf looks up a node in Raft's configuration. It returns nil if there is none.
func serverOf(r *raft.Raft, node string) *raft.Server {
	if r == nil {
		return nil
	}
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if string(s.ID) == node {
			return &s
		}
	}
	return nil
}

func splitAddress(a raft.ServerAddress) (node, address string) {
	at := strings.LastIndexByte(string(a), '@')
	return string(a[:max(at, 0)]), string(a[at+1:])
}

// errUnreachable wraps a failure to open a stream.
var errUnreachable = errors.New("node is unreachable")

// Dial opens a stream to a node, trying each of its addresses.
func (s *streamLayer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	node, address := splitAddress(to)
	cluster := s.cluster.Load()
	if cluster == nil {
		return nil, errors.New("this node has not joined a cluster yet")
	}

	c, err := s.dial(node, address, timeout)
	for _, other := range s.addresses(node) {
		if err != nil && other != address {
			c, err = s.dial(node, other, timeout)
		}
	}

	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreachable, err)
	}
	if _, err := c.Write(handshake(*cluster, node)); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return s.track(&stream{Conn: c, layer: s, verified: true})
}

func (s *streamLayer) dial(node, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.Network.Dial(ctx, node, address)
}

// Accept returns the next incoming stream. The first Read checks the handshake.
func (s *streamLayer) Accept() (net.Conn, error) {
	c, err := s.Network.Accept()
	if err != nil {
		return nil, err
	}
	return s.track(&stream{Conn: c, layer: s})
}

func (s *streamLayer) track(c *stream) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errors.Join(net.ErrClosed, c.Conn.Close())
	}
	s.open[c] = struct{}{}
	return c, nil
}

// Close closes all streams, which unblocks Raft.
func (s *streamLayer) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	err := s.Network.Close()
	for c := range s.open {
		_ = c.Conn.Close()
	}
	clear(s.open)
	return err
}

// A handshake is a version byte, the cluster ID and the XXH3-64 of the intended node's ID.
const (
	handshakeVersion = 1
	handshakeBytes   = 1 + len(clusterID{}) + 8
)

func handshake(cluster clusterID, node string) []byte {
	b := append([]byte{handshakeVersion}, cluster[:]...)
	return binary.LittleEndian.AppendUint64(b, xxh3.HashString(node))
}

// checkHandshake reads and verifies an incoming stream's handshake.
func (s *streamLayer) checkHandshake(c net.Conn) error {
	b := make([]byte, handshakeBytes)
	if _, err := io.ReadFull(c, b); err != nil {
		return err
	}

	cluster := s.cluster.Load()
	if cluster != nil && bytes.Equal(b, handshake(*cluster, s.node)) {
		return nil
	}

	reason := "it is meant for another node or cluster"
	switch {
	case cluster == nil:
		reason = "this node has not joined yet"
	case b[0] != handshakeVersion:
		reason = fmt.Sprintf("its handshake has version %d, this node speaks %d", b[0], handshakeVersion)
	}

	if now := time.Now().Unix(); now-s.lastRefusal.Swap(now) > 60 {
		s.log.Info("raft: refused a stream", "from", c.RemoteAddr().String(), "reason", reason)
	}
	return io.EOF // Raft treats this as a clean close
}

// stream is a connection that its streamLayer tracks until it is closed.
type stream struct {
	net.Conn
	layer    *streamLayer
	verified bool
}

// Read reads the data after the handshake.
func (c *stream) Read(p []byte) (int, error) {
	if !c.verified {
		if err := c.layer.checkHandshake(c.Conn); err != nil {
			return 0, err
		}
		c.verified = true
	}
	return c.Conn.Read(p)
}

// Close closes the connection.
func (c *stream) Close() error {
	c.layer.mu.Lock()
	delete(c.layer.open, c)
	c.layer.mu.Unlock()
	return c.Conn.Close()
}
