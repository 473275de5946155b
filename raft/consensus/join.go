package consensus

import (
	"context"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

const joinVersion = 1

type joinRequest struct {
	blank   bool      // the node has no log
	cluster clusterID // zero if it has none
	member  catalog.Member
}

// wireHeader codes the fields before the member, which follows as a PutMember command.
func (j *joinRequest) wireHeader(w *wire.Codec) {
	w.Version(joinVersion)
	w.Bool(&j.blank)
	w.Raw(j.cluster[:])
}

func (j *joinRequest) encode() []byte {
	w := wire.NewWriter(nil)
	j.wireHeader(w)
	return append(w.Output(), catalog.Encode(&catalog.PutMember{Member: j.member})...)
}

func readJoin(b []byte) (*joinRequest, error) {
	j := new(joinRequest)
	r := wire.NewReader(b)
	j.wireHeader(r)
	if r.Err() != nil {
		return nil, errs.New(errs.Invalid, "bad-request", "unsupported join request format").
			WithHint("run the same version on all nodes, then join again")
	}

	c, err := catalog.Decode(r.Rest())
	if err != nil {
		return nil, err
	}

	put, ok := c.(*catalog.PutMember)
	if !ok || put.Member.ID == "" || put.Member.Address == "" {
		return nil, errs.New(errs.Invalid, "bad-request", "the join request lacks a member ID or address")
	}
	j.member = put.Member
	return j, nil
}

// JoiningNode returns the node ID in a "join" request. The caller must check that it matches the sender.
func JoiningNode(body []byte) (string, error) {
	j, err := readJoin(body)
	if err != nil {
		return "", err
	}
	return j.member.ID, nil
}

// RequestFunc delivers a request to some member's Log.Serve and returns the response.
type RequestFunc = func(ctx context.Context, kind string, body []byte) ([]byte, error)

// Join adds this node to the cluster or updates its details, such as address and zone, but not its State. Every node
// calls it after startup, including the first. It is idempotent.
//
// send delivers a request to any member; it may be nil if this node is already a member and knows a leader. With
// Config.Join, a new node accepts no Raft traffic until Join succeeds.
func (l *Log) Join(ctx context.Context, m catalog.Member, send RequestFunc) error {
	if m.ID != l.conf.NodeID {
		return errs.New(errs.Invalid, "wrong-node-id", "node %q cannot join as %q", l.conf.NodeID, m.ID)
	}

	own, err := l.identity.cluster()
	if err != nil {
		return err
	}

	request := &joinRequest{blank: l.isBlank(), member: m}
	if own != nil {
		request.cluster = *own
	}
	if send == nil {
		send = func(ctx context.Context, kind string, body []byte) ([]byte, error) {
			if kind == kindJoin {
				kind = kindAdmit
			}
			return l.callLeader(ctx, kind, body)
		}
	}

	response, err := send(ctx, kindJoin, request.encode())
	if err != nil {
		return err
	}
	if len(response) != len(clusterID{}) {
		return errs.New(errs.Internal, "bad-answer", "the cluster sent a join response of length %d", len(response))
	}
	if request.blank {
		if err := l.hold.impose(ctx, send); err != nil {
			return err
		}
	}
	id := clusterID(response)
	return l.adoptCluster(&id)
}
