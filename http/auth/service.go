package auth

import (
	"cmp"
	"context"
	"crypto/rand"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/throttle"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
)

// Catalog is this node's copy of the replicated catalog.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Barrier(ctx context.Context) error
	WaitIndex(ctx context.Context, index uint64) error
}

// Config configures a Service. Only Catalog and Store are required.
type Config struct {
	Catalog  Catalog
	Store    *access.Store
	Node     string
	Logger   *slog.Logger
	AuditLog *audit.Log // may be nil

	Required       bool // ask for credentials even while there are no users
	TokenFile      string
	TrustedProxies []netip.Prefix
	SessionIdle    time.Duration // default 1 h
	SessionMax     time.Duration // default 12 h
	TokenMax       time.Duration // default and at most 10 years

	RefuseUnmatched bool // single sign-on turns away those who would have neither a role nor a grant

	// DemoUsers are the users as whom a client on this machine may act without credentials, by default the first.
	// Only assay demo sets it. It must never follow from a setting or from stored state.
	DemoUsers []string

	// For cluster members, whose catalog can be out of date.
	Leaderless  func() time.Duration // time since the last contact with a leader; 0 while there is one
	Grace       time.Duration        // how long users are accepted without a leader; default 10 s
	UsersMarker string               // file that records across restarts that there are users
}

// Service authenticates clients and manages their credentials.
type Service struct {
	cfg       Config
	file      *tokenFile // nil if there is none
	view      catalogView
	passwords passwordChecker
	setup     setupCode
	decoded   credentialCache
	tracked   recentUses
	renewing  sync.Map // IDs of the sessions whose renewal is being written

	deviceStarts throttle.Lanes // by client, so that parallel requests cannot exceed its limit
}

// New returns a Service. It fails if the token file is unusable.
func New(cfg Config) (*Service, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	cfg.SessionIdle = cmp.Or(cfg.SessionIdle, time.Hour)
	cfg.SessionMax = cmp.Or(cfg.SessionMax, 12*time.Hour)
	cfg.TokenMax = min(cmp.Or(cfg.TokenMax, maxTokenLifetime), maxTokenLifetime)
	cfg.Grace = cmp.Or(cfg.Grace, 10*time.Second)

	s := &Service{cfg: cfg}
	s.passwords.key = []byte(rand.Text())
	s.view.cfg, s.view.barriers = &s.cfg, rate.NewLimiter(barriersPerSecond, barrierBurst)
	s.view.readMarker()

	if cfg.TokenFile != "" {
		var err error
		if s.file, err = openTokenFile(cfg.TokenFile, cfg.Logger); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// Store returns the users and their rights.
func (s *Service) Store() *access.Store { return s.cfg.Store }

// HasUsers reports whether the first administrator exists.
func (s *Service) HasUsers(ctx context.Context) bool {
	if s.cfg.Store.Policy().HasUsers() {
		return true
	}
	return s.view.marked.Load() && (!s.view.current(ctx) || s.cfg.Store.Policy().HasUsers())
}

// IsOpen reports whether clients need no credentials.
func (s *Service) IsOpen(ctx context.Context) bool {
	return !s.cfg.Required && s.file == nil && !s.HasUsers(ctx)
}
