package node

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/gossip"
	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
)

// gossipFile remembers where other nodes were seen, for the next start.
const gossipFile = "gossip-seen"

// peers is what a node with certificates has more than one that is alone: a port for the others, and who they are.
type peers struct {
	self     string
	identity *certs.Identity
	port     *peer.Network
	gossip   *gossip.Gossip
	catalog  atomic.Pointer[consensus.Log] // nil until it is open: the port is there before
	joined   atomic.Bool
	anew     bool // this start began without a catalog; the goroutine's that opens the node
}

// openPeers opens the port for other nodes and begins to look for them. Without certificates the node is alone.
func (n *Node) openPeers(context.Context) (err error) {
	if n.settings.Certs == "" {
		return nil
	}
	p := &peers{}
	n.peers = p
	if p.identity, err = certs.Open(n.settings.Certs, n.log.With("part", "certs")); err != nil {
		return err
	}
	if err := n.settings.Certified(p.identity.Node()); err != nil {
		return err
	}
	p.self = p.identity.Node()
	advertise, err := advertised(n.settings)
	if err != nil {
		return err
	}
	p.port, err = peer.Listen(peer.Config{
		Listen: n.settings.Peer, Advertise: advertise, Identity: p.identity, Logger: n.log.With("part", "peer"),
		Known: p.known, Has: p.has, Members: p.others, Address: p.address, At: p.at,
	})
	if err != nil {
		return err
	}
	p.port.HandleOpen("POST "+raftPath+"join", p.serveJoin)
	p.port.Handle("POST "+raftPath+"{kind}", p.serveRaft)
	p.gossip, err = gossip.Open(gossip.Config{
		Node: p.self, Bind: n.settings.Gossip, Advertise: n.settings.Advertise, Keys: p.identity.GossipKeys(), Join: n.settings.Join,
		Meta:   gossip.Meta{Peer: p.port.Addr().String(), Role: n.settings.Role},
		Member: p.known, Remember: n.path(gossipFile), Logger: n.log.With("part", "gossip"),
	})
	return err
}

// advertised is the address of the peer port for others: empty for the one it listens on.
func advertised(s *config.Settings) (string, error) {
	if s.Advertise == "" {
		return "", nil
	}
	_, port, err := net.SplitHostPort(s.Peer)
	if err != nil || port == "0" {
		return "", errs.New(errs.Invalid, "bad-setting", "advertise needs a port that others can be told: peer is %q", s.Peer)
	}
	return net.JoinHostPort(s.Advertise, port), nil
}

func (p *peers) close() error {
	if p == nil {
		return nil
	}
	var err error
	if p.gossip != nil {
		err = p.gossip.Close()
	}
	if p.port != nil {
		err = errors.Join(err, p.port.Close())
	}
	if p.identity != nil {
		p.identity.Close()
	}
	return err
}

// view is the catalog as far as it is known here, nil before it is open.
func (p *peers) view() *catalog.Snapshot {
	if c := p.catalog.Load(); c != nil {
		return c.Snapshot()
	}
	return nil
}

// known reports whether a node is a member. Whoever has a catalog without members is about to join: its leader must reach it.
func (p *peers) known(node string) bool {
	c := p.catalog.Load()
	return c == nil || len(c.Snapshot().Members()) == 0 || c.IsMember(node)
}

// has reports whether the catalog has a node. Without a catalog it has none.
func (p *peers) has(node string) bool {
	c := p.catalog.Load()
	return c != nil && c.IsMember(node)
}

// others are the other members by the catalog.
func (p *peers) others() (ids []string) {
	if v := p.view(); v != nil {
		for _, m := range v.Members() {
			if m.ID != p.self {
				ids = append(ids, m.ID)
			}
		}
	}
	return ids
}

// address is where a node takes calls: as the gossip saw it last, which is newer when it has moved, else by the catalog.
func (p *peers) address(node string) (string, bool) {
	if at := p.seen(node); at != "" {
		return at, true
	}
	if v := p.view(); v != nil {
		if m, ok := v.Member(node); ok && m.Address != "" {
			return m.Address, true
		}
	}
	return "", false
}

// seen is the peer address that a living node tells of itself, empty for none.
func (p *peers) seen(node string) string {
	if p.gossip == nil {
		return ""
	}
	for _, s := range p.gossip.Members() {
		if s.ID == node {
			return s.Peer
		}
	}
	return ""
}

// at is the member that the catalog has at an address.
func (p *peers) at(address string) (string, bool) {
	if v := p.view(); v != nil {
		for _, m := range v.Members() {
			if m.Address == address {
				return m.ID, true
			}
		}
	}
	return "", false
}

// raftPath is where members ask what Raft's own streams do not carry; the last part is the kind of consensus.Log.Serve.
const raftPath = "/raft/"

// forward carries what the consensus log asks of another node.
func (p *peers) forward(ctx context.Context, node, kind string, body []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, raftPath+kind, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	resp, err := p.port.Call(ctx, node, r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return io.ReadAll(io.LimitReader(resp.Body, maxRaftAnswer))
}

// Bounds of what is asked and answered there.
const (
	maxRaftBody   = catalog.MaxCommandBytes + 1<<10
	maxRaftAnswer = 4 << 20
)

func (p *peers) serveRaft(w http.ResponseWriter, r *http.Request) error {
	return p.serve(w, r, r.PathValue("kind"), func([]byte) error { return nil })
}

// serveJoin takes in the node that asks, and no other.
func (p *peers) serveJoin(w http.ResponseWriter, r *http.Request) error {
	return p.serve(w, r, "join", func(body []byte) error {
		node, err := consensus.JoiningNode(body)
		if err == nil && node != peer.From(r) {
			err = errs.New(errs.Denied, "not-you", "node %q asks for node %q to join", peer.From(r), node)
		}
		return err
	})
}

func (p *peers) serve(w http.ResponseWriter, r *http.Request, kind string, check func([]byte) error) error {
	c := p.catalog.Load()
	if c == nil {
		return errs.New(errs.Unavailable, "starting", "node %s is still starting", p.self).WithHint("try again in a few seconds")
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRaftBody))
	if err != nil {
		return errs.New(errs.Invalid, "bad-request", "read what node %s asks: %w", peer.From(r), err)
	}
	if err := check(body); err != nil {
		return err
	}
	answer, err := c.Serve(r.Context(), kind, body)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, err = w.Write(answer)
	return err
}

// joinPause is between two tries to join.
const joinPause = time.Second

// Serve puts a handler on the port for other nodes and says that all are there: it is the last. Nothing happens on a node that is alone.
func (n *Node) Serve(pattern string, h func(w http.ResponseWriter, r *http.Request) error) {
	if n.peers != nil {
		n.peers.port.Handle(pattern, h)
		n.peers.port.Ready()
	}
}

// alive reports whether a node seems to run.
func (p *peers) alive(node string) bool { return node == p.self || p.gossip.Alive(node) }
