package auth_test

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
)

// follower sees new commands only after a barrier.
type follower struct {
	*catalogtest.Log
	applied    *catalog.Snapshot
	leaderless time.Duration
}

func (f *follower) Snapshot() *catalog.Snapshot { return f.applied }

func (f *follower) Barrier(context.Context) error {
	if f.leaderless > 0 {
		return context.DeadlineExceeded
	}
	f.applied = f.Log.Snapshot()
	return nil
}

// follow starts a second node, which has applied nothing yet.
func (r rig) follow(marker string) (rig, *follower) {
	f := &follower{Log: r.log, applied: catalog.New().Snapshot()}
	service, err := auth.New(auth.Config{
		Catalog: f, Store: access.NewStore(f), UsersMarker: marker,
		Leaderless: func() time.Duration { return f.leaderless },
	})
	must(r.t, err)
	return rig{service, r.t, r.log}, f
}

func TestCutOffNode(t *testing.T) {
	leader := newRig(t, auth.Config{})
	node, link := leader.follow("")
	root := leader.user("root", access.Administrator)
	admin, analyst := leader.token(root, auth.TokenSpec{}), leader.token(leader.user("ada"), auth.TokenSpec{})
	metrics := leader.token(root, auth.TokenSpec{Scope: access.Scope{Rights: []access.Right{access.Metrics}}})
	id := node.verify(analyst, remote, "") // catches up

	link.leaderless = 2 * time.Second // an election
	node.verify(analyst, remote, "")

	link.leaderless = time.Minute
	must(t, leader.Revoke(leader.as(root), auth.Tokens, id.Proof))
	node.verify(analyst, local, "auth-stale")
	node.verify(admin, remote, "auth-stale")
	node.verify(admin, local, "")
	node.verify(metrics, remote, "")

	link.leaderless = 0
	node.verify(analyst, remote, "bad-token")
	node.verify(admin, remote, "")
}

func TestRestartWithoutQuorumStaysClosed(t *testing.T) {
	marker := filepath.Join(t.TempDir(), "has-users")
	before := newRig(t, auth.Config{UsersMarker: marker})
	before.user("ada")
	before.MarkUsers(t.Context())

	restarted, link := before.follow(marker)
	if link.leaderless = time.Hour; restarted.IsOpen(t.Context()) {
		t.Error("the node is open until it has replayed its log")
	}
	if restored, _ := newRig(t, auth.Config{}).follow(marker); !restored.IsOpen(t.Context()) {
		t.Error("a current catalog without users is not open")
	}
}
