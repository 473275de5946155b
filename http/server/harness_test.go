package server_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/auth/sso"
	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/node/compact"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/rollups"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestMain(m *testing.M) {
	// lives as long as the process
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/golang/glog.(*fileSink).flushDaemon"))
}

// testServer is a server with a real catalog, store, loader and engine in a temporary directory.
type testServer struct {
	dir    string // stored results
	url    string
	addr   string
	srv    *server.Server
	log    *logBuffer
	http   *http.Client
	served chan error
	parts  server.Dependencies
}

// setup customizes a testServer.
type setup struct {
	cfg    server.Config
	tls    *tls.Config
	tokens singleToken
	auth   auth.Config
	oidc   *sso.Provider
	mail   server.Mailer
	level  slog.Level
	peers  relay.Members
	admin  server.ClusterAdmin // default stubAdmin
	loader func(server.Loader) server.Loader
	engine func(server.Engine) server.Engine
	audit  func(access.Catalog) *audit.Log // default none

	studyJobs    bool         // the node drives the jobs of studies
	cacheBytes   int64        // of the result cache; default none
	keepLiterals *atomic.Bool // while it is set, statements are stored as earlier releases stored them
}

// logBuffer captures log output.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// stubNode is a node that is always ready.
type stubNode struct{}

func (stubNode) Refusal() error      { return nil }
func (stubNode) Ready() error        { return nil }
func (stubNode) CheckTiering() error { return nil }
func (stubNode) RollupStatus(context.Context, *schema.Table) (rollups.Status, error) {
	return rollups.Status{}, nil
}

func (stubNode) RollupSpec(context.Context, *schema.Table) (pieces.Spec, error) {
	return pieces.Spec{}, errs.New(errs.Conflict, "no-rollups", "rollups are turned off")
}

func (stubNode) Compact(_ context.Context, _ uint32, report func(done, total int64)) (*compact.Result, error) {
	report(1, 1)
	return &compact.Result{}, nil
}

func (stubNode) Compacted(string) float64 { return 0 }
func (stubNode) Memory(string) float64    { return 0 }

func (stubNode) DDL(context.Context, *schema.Table, string) (string, error) { return "SELECT 1", nil }

// stubAdmin implements only a verify job that runs until it is canceled.
type stubAdmin struct{ server.ClusterAdmin }

func (stubAdmin) RunOnAll(ctx context.Context, kind string, _ func(done, total int64)) (json.RawMessage, error) {
	if kind != "verify" {
		return nil, errors.New("not in this test")
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (stubAdmin) Gauges() map[string]float64 { return nil }

func start(t *testing.T, with setup) *testServer {
	t.Helper()
	r := &testServer{log: &logBuffer{}, served: make(chan error, 1)}
	parts := openParts(t, &with, slog.New(slog.NewTextHandler(r.log, &slog.HandlerOptions{Level: with.level})))
	parts.Auth, parts.OIDC, parts.Members = openAuth(t, parts, with), with.oidc, with.peers
	parts.Mail = with.mail
	if with.admin != nil {
		parts.Cluster = with.admin
	}
	if with.loader != nil {
		parts.Loader = with.loader(parts.Loader)
	}

	if with.engine != nil {
		parts.Engine = with.engine(parts.Engine)
	}

	with.cfg.Dir = filepath.Join(t.TempDir(), "results")
	r.dir, r.parts = with.cfg.Dir, parts
	var err error
	if r.srv, err = server.New(with.cfg, parts); err != nil {
		t.Fatal(err)
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	scheme, transport := "http://", &http.Transport{DisableCompression: true}
	if with.tls != nil {
		scheme = "https://"
		transport.TLSClientConfig, transport.ForceAttemptHTTP2 = clientTLS(t, with.tls), true
	}

	r.addr, r.url, r.http = l.Addr().String(), scheme+l.Addr().String(), &http.Client{Transport: transport}
	go func() { r.served <- r.srv.Serve(l, with.tls) }()
	t.Cleanup(func() {
		transport.CloseIdleConnections()
		ctx, stop := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer stop()
		if err := r.srv.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		if err := <-r.served; err != nil {
			t.Error(err)
		}
	})
	return r
}

func openParts(t *testing.T, with *setup, log *slog.Logger) server.Dependencies {
	t.Helper()
	dir := t.TempDir()
	store, err := storage.Open(storage.Config{Dir: dir, Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	cat, err := consensus.Open(consensus.Config{Dir: filepath.Join(dir, "raft"), NodeID: "n1", Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cat.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := cat.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}

	if with.audit != nil {
		with.auth.AuditLog = with.audit(cat)
		t.Cleanup(with.auth.AuditLog.Close)
	}

	loader, err := ingest.New(ingest.Config{
		Store: store, Catalog: cat, TempDir: filepath.Join(dir, "ingest"), Logger: log, AuditLog: with.auth.AuditLog,
		ListEffect: sqlparse.ListEffect,
		WithoutLiterals: func(sql string) string {
			if with.keepLiterals != nil && with.keepLiterals.Load() {
				return sql
			}
			return sqlparse.WithoutLiterals(sql)
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	var runner *pieces.Runner
	if with.studyJobs {
		runner = pieces.New(pieces.Config{Node: "n1", Catalog: cat, Dir: filepath.Join(dir, "inputs")})
	}
	jobs, err := job.Open(job.Config{Cluster: runner, Dir: filepath.Join(dir, "jobs"), Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { jobs.Close() })
	loads := queue.New(queue.Config{Slots: 4, Dir: filepath.Join(dir, "ingest")})
	uploads, err := upload.Open(upload.Config{
		Dir: filepath.Join(dir, "uploads"), Loader: loader, Jobs: jobs, Queue: loads, Logger: log,
	})
	if err != nil {
		t.Fatal(err)
	}

	inboxes, err := inbox.OpenInboxes(inbox.Settings{
		Dir: filepath.Join(dir, "inboxes"), Roots: []string{os.TempDir()}, Loader: loader,
		Queue: loads, Logger: log, Authorize: loader.CanImport, Node: "n1", Access: access.NewStore(cat),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { inboxes.Close() })
	env := operator.Env{
		Storage: store, Memory: operator.NewGrant(256 << 20), TempDir: t.TempDir(), Parallelism: 2, Logger: log,
	}
	engine := planner.New(planner.Config{
		Catalog: cat, Scatter: scatter.New(scatter.Config{Local: scatter.NewLocal("local", env, nil), Logger: log}),
		Logger: log, Access: access.NewStore(cat), Audit: with.auth.AuditLog,
		Limits:   planner.Limits{CacheBytes: with.cacheBytes},
		Coverage: coverage.NewTracker(cat.Snapshot), OptOuts: loader,
	})
	if with.studyJobs {
		driveStudyJobs(t, runner, study.Studies{Access: access.NewStore(cat), Run: engine.Query})
	}
	return server.Dependencies{
		Engine: engine, Loader: loader, Catalog: cat, Node: stubNode{}, Cluster: stubAdmin{}, Jobs: unrecordedChecks{jobs},
		Loads: loads, Uploads: uploads, Inboxes: inboxes, Erasures: &stubErasures{}, Rewriter: loader.Rewriter(), Logger: log,
		Schedules: schedule.New(schedule.Config{
			Catalog: cat, Engine: engine, Notices: &notice.Sender{}, Now: time.Now, Logger: log,
		}),
	}
}

// response is a fully read HTTP response.
type response struct {
	status  int
	header  http.Header
	trailer http.Header
	body    string
	proto   int
	readErr error // the body ended too early
}

// code returns the problem code, if any.
func (a response) code() string {
	var p struct{ Code string }
	if json.Unmarshal([]byte(a.body), &p) != nil {
		return ""
	}
	return p.Code
}

// send makes a request. header alternates names and values.
func (r *testServer) send(t *testing.T, method, path, body string, header ...string) response {
	t.Helper()
	var in io.Reader
	if body != "" {
		in = strings.NewReader(body)
	}

	req, err := http.NewRequestWithContext(t.Context(), method, r.url+path, in)
	if err != nil {
		t.Fatal(err)
	}

	for i := 0; i+1 < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}

	resp, err := r.http.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return response{resp.StatusCode, resp.Header, resp.Trailer, string(text), resp.ProtoMajor, err}
}

// load puts a CSV into a table.
func (r *testServer) load(t *testing.T, table, csv string) {
	t.Helper()
	if a := r.send(t, "PUT", "/v1/tables/"+table+"/load", csv); a.status != http.StatusCreated {
		t.Fatalf("load: %d %s", a.status, a.body)
	}
}

// numbers is a CSV of n rows: n and its text.
func numbers(n int) string {
	var b strings.Builder
	b.WriteString("n,s\n")
	for i := range n {
		fmt.Fprintf(&b, "%d,row %d\n", i+1, i+1)
	}
	return b.String()
}

// eventually polls until a condition holds.
func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !is(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for: %s", what)
		}
	}
}

// singleToken is the only token in a token file, with the name "tester".
type singleToken string

func openAuth(t *testing.T, parts server.Dependencies, with setup) *auth.Service {
	t.Helper()
	cat, cfg := parts.Catalog.(*consensus.Log), with.auth
	cfg.Catalog, cfg.Store, cfg.Node, cfg.Logger = cat, access.NewStore(cat), with.cfg.Node, parts.Logger
	if with.tokens != "" {
		cfg.TokenFile = filepath.Join(t.TempDir(), "tokens")
		if err := os.WriteFile(cfg.TokenFile, []byte("tester "+with.tokens), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	service, err := auth.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return service
}

// unrecordedChecks has verify and repair run on the stubAdmin, as they do without a quorum.
type unrecordedChecks struct{ *job.Registry }

func (u unrecordedChecks) StartInPieces(ctx context.Context, spec pieces.Spec, input any) (job.Job, error) {
	if spec.Kind == "verify" || spec.Kind == "repair" {
		return job.Job{}, errs.New(errs.Unavailable, "no-leader", "there is no leader")
	}
	return u.Registry.StartInPieces(ctx, spec, input)
}
