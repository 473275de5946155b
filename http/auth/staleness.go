package auth

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"golang.org/x/time/rate"
)

// A barrier costs a Raft entry, and anybody can ask for one by presenting an unknown credential.
const (
	barriersPerSecond = 4
	barrierBurst      = 40
	barrierTimeout    = 5 * time.Second
)

// catalogView knows whether this node's catalog is recent enough to authenticate with. It can be behind in three ways:
//
//   - By milliseconds, when a token from n1 is used on n2 at once. n2 catches up before it refuses the token.
//   - Indefinitely, when n2 is cut off and misses a revocation. After the grace period it refuses users.
//   - Entirely, when n2 restarts without a quorum and has not replayed its log. The catalog may then show no users at
//     all, so a marker file keeps the node from being open.
type catalogView struct {
	cfg      *Config
	barriers *rate.Limiter
	caughtUp atomic.Bool // since the start, or since the node was last found cut off
	marked   atomic.Bool
}

func (v *catalogView) hasLeader() bool { return v.cfg.Leaderless == nil || v.cfg.Leaderless() == 0 }

// current reports whether the catalog can be relied on.
func (v *catalogView) current(ctx context.Context) bool {
	switch {
	case v.cfg.Leaderless == nil:
		return true
	case v.cfg.Leaderless() > v.cfg.Grace:
		v.caughtUp.Store(false)
		return false
	}
	return v.caughtUp.Load() || v.barrier(ctx)
}

// catchUp reports whether it has applied the latest changes, so that a failed lookup is worth repeating.
func (v *catalogView) catchUp(ctx context.Context) bool {
	return v.cfg.Leaderless != nil && v.hasLeader() && v.barriers.Allow() && v.barrier(ctx)
}

func (v *catalogView) barrier(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, barrierTimeout)
	defer cancel()
	if v.cfg.Catalog.Barrier(ctx) != nil {
		return false
	}
	v.caughtUp.Store(true)
	return true
}

func (v *catalogView) readMarker() {
	_, err := os.Stat(v.cfg.UsersMarker)
	v.marked.Store(!errors.Is(err, os.ErrNotExist))
}

// MarkUsers waits for the first user and then creates Config.UsersMarker. It returns early if ctx is done.
func (s *Service) MarkUsers(ctx context.Context) {
	for s.cfg.UsersMarker != "" && !s.view.marked.Load() {
		index := s.cfg.Catalog.Snapshot().Index()
		if s.cfg.Store.Policy().HasUsers() {
			err := errors.Join(os.WriteFile(s.cfg.UsersMarker, nil, 0o600), syncDir(filepath.Dir(s.cfg.UsersMarker)))
			if err == nil {
				return
			}
			s.cfg.Logger.Warn("cannot record that the cluster has users", "error", err)
		}
		if s.cfg.Catalog.WaitIndex(ctx, index+1) != nil {
			return
		}
	}
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func errStale() error {
	return errs.New(errs.Unavailable, "auth-stale",
		"this node is out of contact with the leader and cannot tell which credentials are valid").
		WithHint("use another node, a token from the token file, or an administrator on this machine")
}
