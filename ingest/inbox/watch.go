package inbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"path"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/lake"
	"github.com/assaydb/assay/raft/access/fair"
	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// Loader loads files; *ingest.Loader implements it.
type Loader interface {
	Load(ctx context.Context, req *ingest.Request) (*ingest.Receipt, error)
	FindCommitted(ctx context.Context, tried []schema.ID) (*ingest.Receipt, error)
}

// The states of an object.
const (
	Retry  = "retry"  // waiting for an attempt
	Loaded = "loaded" // committed, or held for approval
	Dead   = "dead"   // abandoned until revived
)

// Object is the record of an object's latest version.
type Object struct {
	Key      string      `json:"key"`
	Bytes    int64       `json:"bytes"`
	Modified time.Time   `json:"modified"`
	ETag     string      `json:"etag,omitempty"`
	State    string      `json:"state"`
	Tries    int         `json:"tries"`
	Next     time.Time   `json:"next_try"`
	Error    string      `json:"error,omitempty"`
	Code     string      `json:"code,omitempty"`
	Tried    []schema.ID `json:"tried,omitempty"` // deliveries of this version that were about to be committed
	Delivery schema.ID   `json:"delivery_id"`

	Source string `json:"-"` // set by Inboxes.Objects
}

func (o *Object) matches(i object.Info) bool {
	return sameVersion(object.Info{Bytes: o.Bytes, Modified: o.Modified, ETag: o.ETag}, i)
}

// sameVersion compares two observations of a key. Files and old records have no ETag. Some S3 servers list times with
// milliseconds, whereas HEAD has whole seconds, and not all of them quote the ETag in both.
func sameVersion(a, b object.Info) bool {
	if a.ETag == "" && b.ETag == "" {
		return a.Bytes == b.Bytes && a.Modified.Equal(b.Modified)
	}
	return a.Bytes == b.Bytes && a.Modified.Sub(b.Modified).Abs() < time.Second &&
		(bareETag(a.ETag) == bareETag(b.ETag) || a.ETag == "" || b.ETag == "")
}

func bareETag(tag string) string { return strings.Trim(strings.TrimPrefix(tag, "W/"), `"`) }

const (
	recordKind    = "inbox-object"
	recordVersion = 1
	recordSuffix  = ".object"
	minBackoff    = 10 * time.Second
	maxBackoff    = time.Hour
)

// Config configures a Watch.
type Config struct {
	Dir    string // for this inbox's records
	Spec   Spec
	Roots  []string
	Loader Loader
	Slots  *fair.Slots // node-wide semaphore for concurrent loads
	Logger *slog.Logger
	Now    func() time.Time // defaults to time.Now
}

// Watch is one inbox.
type Watch struct {
	cfg  Config
	spec *parsedSpec
	location
	tables lake.Detector // of the current scan

	mu      sync.Mutex
	objects map[string]*Object
	seen    map[string]observation // versions not yet stable
}

type observation struct {
	info  object.Info
	since time.Time
}

// Open opens an inbox's location and loads its records.
func Open(ctx context.Context, cfg Config) (*Watch, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}

	spec, err := cfg.Spec.parse(cfg.Roots)
	if err != nil {
		return nil, err
	}

	at, err := spec.open(ctx)
	if err != nil {
		return nil, fmt.Errorf("open the inbox's location: %w", err)
	}
	w := &Watch{cfg: cfg, spec: spec, location: at, objects: map[string]*Object{}, seen: map[string]observation{}}
	return w, w.loadRecords()
}

func (w *Watch) loadRecords() error {
	if err := durable.MkdirAll(w.cfg.Dir); err != nil {
		return err
	}

	names, err := durable.Names(w.cfg.Dir, recordSuffix)
	if err != nil {
		return err
	}

	for _, name := range names {
		version, body, err := durable.Read(filepath.Join(w.cfg.Dir, name+recordSuffix), recordKind)
		o := &Object{}
		if err == nil && version != recordVersion {
			err = errs.New(errs.Corrupt, "inbox-version", "the record has version %d, this release reads %d",
				version, recordVersion)
		}
		if err == nil {
			err = json.Unmarshal(body, o)
		}
		if err != nil {
			// The object will be loaded again, and the catalog will recognize the duplicate.
			w.cfg.Logger.Warn("a record of an inbox cannot be read", "record", name, "error", err)
			continue
		}
		w.objects[o.Key] = o
	}
	return nil
}

func (w *Watch) saveRecord(o Object) error {
	body, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("record an object: %w", err)
	}

	sum := xxh3.HashString128(o.Key)
	name := fmt.Sprintf("%016x%016x%s", sum.Hi, sum.Lo, recordSuffix)
	if err := durable.Write(filepath.Join(w.cfg.Dir, name), recordKind, recordVersion, append(body, '\n')); err != nil {
		return err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.objects[o.Key] = &o
	return nil
}

// Every returns the scan interval.
func (w *Watch) Every() time.Duration { return w.spec.every }

// Scan lists the location once and loads the objects that are new, changed or due for a retry.
func (w *Watch) Scan(ctx context.Context) error {
	found, err := w.list(ctx)
	if err != nil {
		return err
	}

	w.tables = lake.Detector{Bucket: w.bucket, Allows: w.spec.allows}
	failpoint.Hit("inbox/listed")
	for _, info := range found {
		if err := ctx.Err(); err != nil {
			return err
		}
		if o, due := w.due(info); due {
			if err := w.load(ctx, o); err != nil {
				return err
			}
		}
	}
	return nil
}

// list returns the matching objects and drops observations of vanished ones.
func (w *Watch) list(ctx context.Context) ([]object.Info, error) {
	var found []object.Info
	err := object.Each(ctx, w.store, "", func(i object.Info) error {
		if _, ok := w.spec.pattern.Match(matchKey(i.Key)); !ok {
			return nil
		}
		if len(found) == MaxObjects {
			return errs.New(errs.Limit, "too-many-objects", "the inbox shows more than %d objects", MaxObjects).
				WithHint("move loaded objects elsewhere")
		}
		found = append(found, i)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list the inbox: %w", err)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	here := make(map[string]bool, len(found))
	for _, i := range found {
		here[i.Key] = true
	}
	maps.DeleteFunc(w.seen, func(key string, _ observation) bool { return !here[key] })
	return found, nil
}

// due reports whether an object should be loaded now.
func (w *Watch) due(i object.Info) (Object, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := w.cfg.Now()
	if o := w.objects[i.Key]; o != nil && o.matches(i) {
		return *o, o.State == Retry && !now.Before(o.Next)
	}

	s, ok := w.seen[i.Key]
	if !ok || !sameVersion(s.info, i) {
		s = observation{i, now}
		w.seen[i.Key] = s
	}
	if w.spec.settle > 0 && (now.Sub(s.since) < w.spec.settle || now.Sub(i.Modified) < w.spec.settle) {
		return Object{}, false
	}
	return Object{Key: i.Key, Bytes: i.Bytes, Modified: i.Modified, ETag: i.ETag, State: Retry}, true
}

// load attempts one version of an object and records the outcome. It returns only errors of the node itself.
func (w *Watch) load(ctx context.Context, o Object) error {
	user := fair.UserOf(ctx)
	if err := w.cfg.Slots.Acquire(ctx, user); err != nil {
		return err
	}
	defer w.cfg.Slots.Release(user)

	failpoint.Hit("inbox/due")
	o.Tries++
	receipt, err := w.attempt(ctx, &o)
	if ctx.Err() != nil && err != nil {
		return ctx.Err() // shutting down: the attempt does not count
	}
	if err == nil {
		o.State, o.Delivery, o.Error, o.Code = Loaded, receipt.DeliveryID, "", ""
		failpoint.Hit("inbox/loaded")
		err := w.saveRecord(o)
		failpoint.Hit("inbox/recorded")
		return err
	}

	o.fail(err, w.cfg.Now())
	w.cfg.Logger.Warn("cannot load inbox object", "code", o.Code, "tries", o.Tries, "state", o.State)
	return w.saveRecord(o)
}

// fail records an error. A permanent error marks the object dead immediately.
func (o *Object) fail(err error, now time.Time) {
	o.Error, o.Code = "internal error; see the server log", "internal"
	if e := errs.As(err); e != nil {
		o.Error, o.Code = e.Error(), e.Code
	}

	pause := min(minBackoff<<min(o.Tries-1, 10), maxBackoff)
	o.Next = now.Add(pause)
	switch errs.KindOf(err) {
	case errs.Invalid, errs.Meaning, errs.TooLarge, errs.MediaType, errs.Limit, errs.Denied, errs.Gone:
		o.State = Dead
	case errs.Conflict:
		if o.Code != codeChanged {
			o.State = Dead
		}
	}

	if o.Tries >= MaxTries {
		o.State = Dead
	}
}

const codeChanged = "object-changed"

// attempt loads an object. It recovers from panics, or one object could crash the node at every start.
func (w *Watch) attempt(ctx context.Context, o *Object) (receipt *ingest.Receipt, err error) {
	defer func() {
		if p := recover(); p != nil { // not logged: the value may contain data
			w.cfg.Logger.Error("panic while loading inbox object",
				"type", fmt.Sprintf("%T", p), "stack", string(debug.Stack()))
			receipt, err = nil, errs.New(errs.Internal, "internal", "the load hit a bug; see the server log")
		}
	}()

	if receipt, err := w.cfg.Loader.FindCommitted(ctx, o.Tried); receipt != nil || err != nil {
		return receipt, err
	}

	if err := w.checkPlainFile(ctx, o.Key); err != nil {
		return nil, err
	}

	body, err := w.store.Get(ctx, o.Key)
	if err != nil {
		return nil, err
	}
	defer body.Close()

	req, err := ingest.ParseRequest(func(name string) string { return w.spec.Params[name] })
	if err != nil {
		return nil, err
	}

	slot, _ := w.spec.pattern.Match(matchKey(o.Key))
	req.Table, req.FileName = w.spec.Table, path.Base(matchKey(o.Key))
	if slot.Source != "" {
		req.Source = slot.Source
	}
	if slot.Period != "" {
		req.Period = slot.Period
	}

	req.Body = &verifyingReader{r: body, verify: func() error { return w.checkUnchanged(ctx, o) }}
	req.Intent = func(delivery schema.ID) error {
		o.Tried = append(o.Tried, delivery)
		err := w.saveRecord(*o)
		failpoint.Hit("inbox/intent-noted")
		return err
	}
	return w.cfg.Loader.Load(ctx, req)
}

// checkUnchanged fails if the object differs from the listed version.
func (w *Watch) checkUnchanged(ctx context.Context, o *Object) error {
	now, err := w.store.Head(ctx, o.Key)
	if err != nil {
		return err
	}
	if now.ETag != "" && o.ETag != "" {
		now.Modified = o.Modified // the ETag decides: a gateway may report other times in listings than for HEAD
	}
	if !o.matches(now) {
		return errs.New(errs.Conflict, codeChanged, "the object changed while it was read")
	}
	return nil
}

// verifyingReader returns io.EOF only if the object is still unchanged.
type verifyingReader struct {
	r      io.Reader
	verify func() error
	err    error
}

func (u *verifyingReader) Read(p []byte) (int, error) {
	if u.err != nil {
		return 0, u.err
	}
	n, err := u.r.Read(p)
	if errors.Is(err, io.EOF) {
		if changed := u.verify(); changed != nil {
			err = changed
		}
	}
	u.err = err
	return n, err
}

// Objects lists the objects in a state, or all if state is empty, ordered by key.
func (w *Watch) Objects(state string) []Object {
	w.mu.Lock()
	defer w.mu.Unlock()
	var out []Object
	for _, key := range slices.Sorted(maps.Keys(w.objects)) {
		if o := w.objects[key]; state == "" || o.State == state {
			out = append(out, *o)
		}
	}
	return out
}

// Revive schedules the dead object with the given key, or all if key is empty, for the next scan. It returns their
// number.
func (w *Watch) Revive(key string) (n int, err error) {
	for _, o := range w.Objects(Dead) {
		if key != "" && o.Key != key {
			continue
		}
		o.State, o.Tries, o.Next = Retry, 0, w.cfg.Now()
		if err := w.saveRecord(o); err != nil {
			return n, err
		}
		n++
	}

	if key != "" && n == 0 {
		return 0, errs.New(errs.NotFound, "not-dead", "no object %q is dead", key)
	}
	return n, nil
}
