package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
)

// Member is a node of the cluster.
type Member struct {
	ID      string
	Address string // peer address, HOST:PORT
	Role    string // "all" or "query"
	HTTP    string // base URL of its HTTP API
	Zone    string // failure domain, such as a rack or site
	Weight  uint32 // relative storage capacity; 0 means 1
	State   string // MemberActive, MemberDraining or MemberDrained
}

// Member states. A draining or drained member receives no new segments and hands off the ones it has.
const (
	MemberActive   = ""
	MemberDraining = "draining"
	MemberDrained  = "drained"
)

// Roles of a member.
const (
	RoleAll   = "all"
	RoleQuery = "query" // stores no segments and never votes
)

// DefaultReplicas is the replication factor until SetReplicas changes it.
const DefaultReplicas = 2

// MaxReplicas bounds SetReplicas.
const MaxReplicas = 16

// PutMember adds or changes a member.
type PutMember struct{ Member Member }

// RemoveMember removes a member.
type RemoveMember struct{ ID string }

// SetReplicas sets the replication factor, from 1 to MaxReplicas. A smaller cluster stores one replica per member.
type SetReplicas struct{ N int }

// detailed reports whether m uses fields introduced in format version 5.
func (m *Member) detailed() bool { return *m != Member{ID: m.ID, Address: m.Address, Role: m.Role} }

// frame returns the kind of snapshot frame that stores m.
func (m *Member) frame() frameKind {
	if m.detailed() {
		return frameDetailedMembers
	}
	return frameMembers
}

func (c *PutMember) apply(s *state) (Result, error) {
	if c.Member.ID == "" {
		return Result{}, errs.New(errs.Invalid, "bad-member", "a member needs an id")
	}

	switch c.Member.State {
	case MemberActive, MemberDraining, MemberDrained:
	default:
		return Result{},
			errs.New(errs.Invalid, "bad-member", "member %q cannot have the state %q", c.Member.ID, c.Member.State).
				WithHint(`a member is "draining", "drained", or active, which is an empty string`)
	}

	if old, ok := btree.Get(&s.members, stringKey(c.Member.ID)); ok && old == c.Member {
		return Result{}, nil
	}

	s.advance(0)
	btree.Set(&s.members, stringKey(c.Member.ID), c.Member)
	return Result{}, nil
}

func (c *RemoveMember) apply(s *state) (Result, error) {
	if _, ok := btree.Get(&s.members, stringKey(c.ID)); !ok {
		return Result{}, errs.New(errs.NotFound, "unknown-member", "there is no member %q", c.ID)
	}
	s.advance(0)
	btree.Delete(&s.members, stringKey(c.ID))
	return Result{}, nil
}

func (c *SetReplicas) apply(s *state) (Result, error) {
	if c.N < 1 || c.N > MaxReplicas {
		return Result{}, errs.New(errs.Invalid, "bad-replicas", "the number of replicas must be 1 to %d, got %d",
			MaxReplicas, c.N)
	}
	if n := uint32(c.N); n != s.replicas {
		s.advance(0)
		s.replicas = n
	}
	return Result{}, nil
}

// Members returns the members sorted by ID. Like Replicas, they are not versioned: a historical snapshot shows the
// current ones.
func (s *Snapshot) Members() []Member {
	var members []Member
	for _, m := range btree.All(&s.state.members) {
		members = append(members, m)
	}
	return members
}

// Member looks up a member by ID.
func (s *Snapshot) Member(id string) (Member, bool) {
	return btree.Get(&s.state.members, stringKey(id))
}

// Replicas returns the replication factor.
func (s *Snapshot) Replicas() int {
	if s.state.replicas == 0 {
		return DefaultReplicas
	}
	return int(s.state.replicas)
}
