package gossip

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// maxKnownNodes bounds the entries read from the address file.
const maxKnownNodes = 10_000

// Member is a node that appears alive.
type Member struct {
	ID     string
	Gossip string // gossip address
	Meta
}

// roster tracks live and previously seen nodes. memberlist calls the Notify methods with its lock held, so they must
// not call back into it.
type roster struct {
	cfg *Config
	log *slog.Logger

	mu      sync.Mutex
	alive   map[string]Member
	known   map[string]string // gossip addresses of all nodes ever seen, by id
	changed chan struct{}
	left    chan struct{} // signaled when a node leaves
	saved   string

	lastConflict time.Time // when an ID conflict was last logged
}

func openRoster(cfg *Config) (*roster, error) {
	s := &roster{
		cfg:     cfg,
		log:     cfg.Logger,
		alive:   map[string]Member{},
		known:   map[string]string{},
		changed: make(chan struct{}),
		left:    make(chan struct{}, 1),
	}
	if cfg.AddressFile == "" {
		return s, nil
	}

	text, err := os.ReadFile(cfg.AddressFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the addresses of other nodes: %w", err)
	}
	s.known, s.saved = parseAddressFile(text), string(text)
	return s, nil
}

// parseAddressFile parses "ID ADDRESS" lines. The file is only a hint, so malformed lines are skipped.
func parseAddressFile(text []byte) map[string]string {
	known := map[string]string{}
	for line := range bytes.Lines(text) {
		if f := strings.Fields(string(line)); len(f) == 2 && len(known) < maxKnownNodes {
			known[f[0]] = f[1]
		}
	}
	return known
}

// save writes the remembered addresses if they changed.
func (s *roster) save() error {
	if s.cfg.AddressFile == "" {
		return nil
	}

	s.mu.Lock()
	var out strings.Builder
	for _, id := range slices.Sorted(maps.Keys(s.known)) {
		if id != s.cfg.Node {
			fmt.Fprintln(&out, id, s.known[id])
		}
	}

	text, same := out.String(), out.String() == s.saved
	s.saved = text
	s.mu.Unlock()
	if same {
		return nil
	}

	next := s.cfg.AddressFile + ".new"
	if err := os.WriteFile(next, []byte(text), 0o640); err != nil {
		return fmt.Errorf("save the addresses of other nodes: %w", err)
	}
	return os.Rename(next, s.cfg.AddressFile) // without fsync: it is a hint
}

func (s *roster) get(node string) (Member, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n, ok := s.alive[node]
	return n, ok
}

func (s *roster) members() []Member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.alive), func(a, b Member) int { return strings.Compare(a.ID, b.ID) })
}

func (s *roster) nextChange() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

// update runs f under the lock and wakes all waiters.
func (s *roster) update(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	close(s.changed)
	s.changed = make(chan struct{})
}

// NotifyJoin implements memberlist.EventDelegate.
func (s *roster) NotifyJoin(n *memberlist.Node) {
	s.NotifyUpdate(n)
	if n.Name != s.cfg.Node {
		s.log.Info("node is up", "node", n.Name, "gossip", n.Address())
	}
}

// NotifyUpdate implements memberlist.EventDelegate.
func (s *roster) NotifyUpdate(n *memberlist.Node) {
	s.update(func() {
		s.alive[n.Name] = Member{n.Name, n.Address(), decodeMeta(n.Meta)}
		s.known[n.Name] = n.Address()
	})
}

// NotifyLeave implements memberlist.EventDelegate.
func (s *roster) NotifyLeave(n *memberlist.Node) {
	if n.Name == s.cfg.Node {
		return
	}
	s.update(func() { delete(s.alive, n.Name) })
	s.log.Warn("node is down: stopped or not responding", "node", n.Name, "gossip", n.Address())
	select {
	case s.left <- struct{}{}:
	default:
	}
}

// NotifyConflict implements memberlist.ConflictDelegate. It is called with every message of the other node.
func (s *roster) NotifyConflict(existing, other *memberlist.Node) {
	s.mu.Lock()
	suppress := time.Since(s.lastConflict) < time.Minute
	if !suppress {
		s.lastConflict = time.Now()
	}
	s.mu.Unlock()
	if suppress {
		return
	}
	s.log.Error("two nodes have the same id: give one a different --node-id and its own certificate",
		"node", existing.Name, "at", existing.Address(), "and", other.Address())
}

// missing returns the addresses of members that appear dead.
func (s *roster) missing() []string {
	s.mu.Lock()
	known := maps.Clone(s.known)
	for id := range s.alive {
		delete(known, id)
	}
	s.mu.Unlock()
	var out []string
	for id, address := range known {
		if s.cfg.Member == nil || s.cfg.Member(id) {
			out = append(out, address)
		}
	}
	return out
}

// aliveAt reports whether a live node has this address.
func (s *roster) aliveAt(address string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.alive {
		if n.Gossip == address {
			return true
		}
	}
	return false
}
