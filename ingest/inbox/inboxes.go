package inbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/access/fair"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
)

// MaxInboxes bounds the inboxes of one node.
const MaxInboxes = 100

const (
	specFile    = "spec.inbox"
	specKind    = "inbox"
	specVersion = 1
)

// Inboxes manages the inboxes of one node. Each has a directory for its spec and object records, and a polling
// goroutine.
type Inboxes struct {
	cfg  Settings
	mu   sync.Mutex
	all  map[string]*poller
	ctx  context.Context
	stop context.CancelFunc
}

// Settings apply to all inboxes of a node.
type Settings struct {
	Dir    string
	Roots  []string // directories and s3 prefixes that locations must be under
	Loader Loader
	Slots  *fair.Slots
	Logger *slog.Logger

	// Authorize, if set, checks before each scan that the context's principal may still run an inbox.
	Authorize func(context.Context) error

	// RequireBucketRoot refuses new s3 locations if Roots has no s3 prefix. Otherwise any is then allowed.
	RequireBucketRoot bool
}

// ownedSpec is the content of specFile. The inbox loads with its owner's current rights.
type ownedSpec struct {
	Spec
	Owner permit.Owner `json:"owner,omitzero"` // zero unless a user saved it
}

// poller runs one inbox. watch is nil while its location cannot be opened.
type poller struct {
	spec      Spec
	authorize func(context.Context) error
	stop      context.CancelFunc
	ended     chan struct{}

	mu     sync.Mutex
	watch  *Watch
	last   time.Time
	failed error
}

// View is a snapshot of an inbox.
type View struct {
	Name string `json:"name"`
	Spec
	LastScan *time.Time `json:"last_scan,omitempty"`
	Error    string     `json:"error,omitempty"` // of the last scan
	Loaded   int        `json:"loaded"`
	Retry    int        `json:"retry"`
	Dead     int        `json:"dead"`
}

// OpenInboxes starts all stored inboxes.
func OpenInboxes(cfg Settings) (*Inboxes, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	b := &Inboxes{cfg: cfg, all: map[string]*poller{}}
	b.ctx, b.stop = context.WithCancel(context.Background())
	if err := durable.MkdirAll(cfg.Dir); err != nil {
		return nil, err
	}

	entries, err := os.ReadDir(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("list the inboxes: %w", err)
	}

	for _, e := range entries {
		_, body, err := durable.Read(filepath.Join(cfg.Dir, e.Name(), specFile), specKind)
		if errors.Is(err, fs.ErrNotExist) {
			continue // deleted, or never fully created
		}

		var spec ownedSpec
		if err == nil {
			err = json.Unmarshal(body, &spec)
		}
		if err != nil {
			cfg.Logger.Error("an inbox cannot be read and is not watched", "inbox", e.Name(), "error", err)
			continue
		}
		b.start(e.Name(), spec)
	}
	return b, nil
}

var nameRule = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$`)

// Put creates or updates an inbox, which then belongs to the context's principal. Its object records are retained.
func (b *Inboxes) Put(ctx context.Context, name string, spec Spec) (View, error) {
	if !nameRule.MatchString(name) {
		return View{}, errs.New(errs.Invalid, "bad-inbox-name", "%q is not a valid inbox name", name).
			WithHint("use up to 64 letters, digits, - and _")
	}
	if err := b.checkSpec(name, spec); err != nil {
		return View{}, err
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	old := b.all[name]
	if old == nil && len(b.all) >= MaxInboxes {
		return View{}, errs.New(errs.Limit, "too-many-inboxes", "there are %d inboxes, which is the limit", len(b.all))
	}

	owned := ownedSpec{Spec: spec}
	if owner := permit.OwnerOf(ctx); owner.UserID != "" {
		owned.Owner = owner
	}
	body, err := json.Marshal(owned)
	if err != nil {
		return View{}, fmt.Errorf("record the inbox: %w", err)
	}

	dir := filepath.Join(b.cfg.Dir, name)
	if err := durable.MkdirAll(dir); err != nil {
		return View{}, err
	}
	if err := durable.Write(filepath.Join(dir, specFile), specKind, specVersion, append(body, '\n')); err != nil {
		return View{}, err
	}

	failpoint.Hit("inbox/spec-kept")
	if old != nil {
		old.end()
	}
	return b.start(name, owned).view(name), nil
}

func (b *Inboxes) checkSpec(name string, spec Spec) error {
	parsed, err := spec.parse(b.cfg.Roots)
	if err != nil {
		return err
	}

	if parsed.s3.Bucket != "" && b.cfg.RequireBucketRoot && !slices.ContainsFunc(b.cfg.Roots, IsBucketRoot) {
		// An inbox that predates s3 roots keeps its location until the operator lists some.
		if old, err := b.find(name); err != nil || old.spec.Location != spec.Location {
			return errDenied(spec.Location)
		}
	}
	return parsed.checkNotTable(b.ctx)
}

// start starts polling. The caller must hold mu or have exclusive access.
func (b *Inboxes) start(name string, owned ownedSpec) *poller {
	spec, owner := owned.Spec, owned.Owner
	owner.Name = cmp.Or(owner.Name, "inbox")

	r := &poller{spec: spec, authorize: b.cfg.Authorize, ended: make(chan struct{})}
	var ctx context.Context
	ctx, r.stop = context.WithCancel(owner.Context(b.ctx))
	b.all[name] = r
	go func() {
		defer close(r.ended)
		r.run(ctx, Config{
			Dir:    filepath.Join(b.cfg.Dir, name, "objects"),
			Spec:   spec,
			Roots:  b.cfg.Roots,
			Loader: b.cfg.Loader,
			Slots:  b.cfg.Slots,
			Logger: b.cfg.Logger.With("inbox", name),
		})
	}()
	return r
}

func (r *poller) end() {
	r.stop()
	<-r.ended
}

func (r *poller) run(ctx context.Context, cfg Config) {
	for {
		every, err := r.scanOnce(ctx, cfg)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			cfg.Logger.Warn("inbox scan failed; will retry", "error", err)
		}

		r.mu.Lock()
		r.last, r.failed = time.Now().UTC(), err
		r.mu.Unlock()
		select {
		case <-time.After(every):
		case <-ctx.Done():
			return
		}
	}
}

func (r *poller) scanOnce(ctx context.Context, cfg Config) (every time.Duration, err error) {
	r.mu.Lock()
	w := r.watch
	r.mu.Unlock()
	if w == nil {
		if w, err = Open(ctx, cfg); err != nil {
			return DefaultEvery, err
		}
		r.mu.Lock()
		r.watch = w
		r.mu.Unlock()
	}

	if r.authorize != nil && r.authorize(ctx) != nil { // the files wait, instead of failing one by one
		return w.Every(), errs.New(errs.Denied, "inbox-paused",
			"the inbox is paused, because the user who saved it no longer has the rights for it").
			WithHint("restore the rights, or save the inbox again as another user")
	}
	return w.Every(), w.Scan(ctx)
}

func (r *poller) view(name string) View {
	r.mu.Lock()
	defer r.mu.Unlock()
	v := View{Name: name, Spec: r.spec}
	if !r.last.IsZero() {
		last := r.last
		v.LastScan = &last
	}
	if r.failed != nil {
		v.Error = "the location could not be scanned; see the server log"
		if e := errs.As(r.failed); e != nil {
			v.Error = e.Error()
		}
	}

	if r.watch != nil {
		v.Loaded, v.Retry, v.Dead = len(r.watch.Objects(Loaded)), len(r.watch.Objects(Retry)),
			len(r.watch.Objects(Dead))
	}
	return v
}

func (b *Inboxes) find(name string) (*poller, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r, ok := b.all[name]
	if !ok {
		return nil, ErrUnknown(name)
	}
	return r, nil
}

// ErrUnknown returns the error for a missing inbox.
func ErrUnknown(name string) error {
	return errs.New(errs.NotFound, "unknown-inbox", "there is no inbox %q", name)
}

// Get returns an inbox.
func (b *Inboxes) Get(name string) (View, error) {
	r, err := b.find(name)
	if err != nil {
		return View{}, err
	}
	return r.view(name), nil
}

// List returns the inboxes by name.
func (b *Inboxes) List() []View {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := []View{}
	for _, name := range slices.Sorted(maps.Keys(b.all)) {
		out = append(out, b.all[name].view(name))
	}
	return out
}

// Delete removes an inbox and its records. Loaded data is unaffected.
func (b *Inboxes) Delete(name string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	r, ok := b.all[name]
	if !ok {
		return ErrUnknown(name)
	}

	r.end() // under mu, or a concurrent Put would leak a poller
	dir := filepath.Join(b.cfg.Dir, name)
	// Remove the spec first: without it, the rest is ignored at startup.
	if err := os.Remove(filepath.Join(dir, specFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("delete the inbox: %w", err)
	}
	if err := errors.Join(durable.SyncDir(dir), os.RemoveAll(dir)); err != nil {
		return fmt.Errorf("delete the inbox: %w", err)
	}
	delete(b.all, name)
	return nil
}

// Objects lists an inbox's objects in a state, or all if state is empty.
func (b *Inboxes) Objects(name, state string) ([]Object, error) {
	w, err := b.watch(name)
	if err != nil || w == nil {
		return nil, err
	}

	objects := w.Objects(state)
	for i, o := range objects {
		slot, _ := w.spec.pattern.Match(matchKey(o.Key))
		objects[i].Source = cmp.Or(slot.Source, w.spec.Params["source"])
	}
	return objects, nil
}

func (b *Inboxes) watch(name string) (*Watch, error) {
	r, err := b.find(name)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.watch, nil
}

// Revive schedules an inbox's dead objects for another attempt.
func (b *Inboxes) Revive(name, key string) (int, error) {
	w, err := b.watch(name)
	if err != nil || w == nil {
		return 0, err
	}
	return w.Revive(key)
}

// Close stops watching and waits.
func (b *Inboxes) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stop()
	for _, r := range b.all {
		<-r.ended
	}
	return nil
}
