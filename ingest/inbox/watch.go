package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/lake"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

// Loader loads files; *ingest.Loader implements it.
type Loader interface {
	Load(ctx context.Context, req *ingest.Request) (*ingest.Receipt, error)
	FindCommitted(ctx context.Context, tried []schema.ID) (*ingest.Receipt, error)
}

// Watch scans the open location of one inbox.
type Watch struct {
	cfg  Settings
	now  func() time.Time
	spec *parsedSpec
	location
	tables lake.Detector // of the current scan

	admit func(source, period string, content schema.Digest) error // optional; see ingest.Request.Admit

	progress *progress
	seen     map[string]observation // versions not yet stable
	loaded   map[slot][]string      // the keys of the loaded objects; nil until the current scan needs them

	mu     sync.Mutex
	listed listing
}

// listing is what the latest scan saw and did not record. Its slices are replaced, never modified.
type listing struct {
	waiting        []Object // by key
	unproven       []Object // without a checksum, by key
	unmatched      []Object // up to MaxUnmatched
	unmatchedCount int
}

type observation struct {
	info  object.Info
	since time.Time
}

// open opens the poller's location.
func (p *poller) open(ctx context.Context) (*Watch, error) {
	w := &Watch{cfg: p.inboxes.cfg, now: time.Now, progress: p.progress, seen: map[string]observation{}}
	w.cfg.Logger = w.cfg.Logger.With("inbox", p.Name)
	if p.state.Guarded {
		w.admit = p.refuseWithdrawn
	}

	var err error
	if w.spec, err = p.Body.parse(w.cfg.Roots); err != nil {
		return nil, err
	}
	if w.location, err = w.spec.open(ctx); err != nil {
		return nil, fmt.Errorf("open the inbox's location: %w", err)
	}
	return w, nil
}

// Scan lists the location once and loads the objects that are new, changed or due for a retry.
func (w *Watch) Scan(ctx context.Context) error {
	found, err := w.list(ctx)
	if err != nil {
		return err
	}

	w.tables = lake.Detector{Bucket: w.bucket, Allows: w.spec.allows}
	w.loaded = nil
	failpoint.Hit("inbox/listed")
	for _, info := range found {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := w.markDeadIfDamaged(ctx, info); err != nil {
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

// preview lists the location once and notes what Scan would load.
func (w *Watch) preview(ctx context.Context) error {
	found, err := w.list(ctx)
	if err != nil {
		return err
	}

	var waiting []Object
	for _, i := range found {
		if o, ok := w.progress.get(i.Key); !ok || !o.matches(i) || o.State == Retry {
			waiting = append(waiting, newObject(i, Waiting))
		}
	}
	slices.SortFunc(waiting, byKey)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.listed.waiting = waiting
	return nil
}

// list returns the matching objects, notes the others, and drops observations of vanished ones.
func (w *Watch) list(ctx context.Context) ([]object.Info, error) {
	if w.bucket == nil { // a directory that has vanished would list as empty
		if _, err := os.Stat(w.spec.dir); err != nil {
			return nil, errs.New(errs.Meaning, "bad-location", "directory %q cannot be read: %w", w.spec.dir, err)
		}
	}

	var found []object.Info
	var unmatched []Object
	missed, checksums := 0, map[string]object.Info{}
	err := object.Each(ctx, w.store, "", func(i object.Info) error {
		if key, isChecksum := strings.CutSuffix(i.Key, checksumSuffix); isChecksum && w.spec.Checksums {
			if _, ok := w.spec.pattern.Match(matchKey(key)); ok && len(checksums) < 2*MaxObjects {
				checksums[key] = i
				return nil
			}
		}
		if _, ok := w.spec.pattern.Match(matchKey(i.Key)); !ok {
			if strings.HasSuffix(i.Key, "/") { // a folder, as the consoles of object stores create it
				return nil
			}
			if missed++; missed <= MaxUnmatched {
				unmatched = append(unmatched, newObject(i, Unmatched))
			}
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

	here := make(map[string]bool, len(found))
	for _, i := range found {
		here[i.Key] = true
	}
	maps.DeleteFunc(w.seen, func(key string, _ observation) bool { return !here[key] })

	var unproven []Object
	if w.spec.Checksums {
		found, unproven = w.pairWithChecksums(found, checksums)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.listed.unproven = unproven
	w.listed.unmatched, w.listed.unmatchedCount = unmatched, missed
	return found, nil
}

// lastListing returns nothing for a nil Watch.
func (w *Watch) lastListing() listing {
	if w == nil {
		return listing{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.listed
}

// markDeadIfDamaged leaves a file whose record cannot be read to the inbox's owner. Loading it as a new file could
// bring back rows that were reverted or replaced.
func (w *Watch) markDeadIfDamaged(ctx context.Context, i object.Info) error {
	recorded, _ := w.progress.get(i.Key)
	if recorded.damage == nil {
		return nil
	}
	dead := newObject(i, Dead)
	dead.Code, dead.Error = recorded.damage.Code, recorded.damage.Detail+"; retry it if it should be loaded"
	return w.progress.save(ctx, dead)
}

// due reports whether an object should be loaded now.
func (w *Watch) due(i object.Info) (Object, bool) {
	now := w.now()
	if o, ok := w.progress.get(i.Key); ok && o.matches(i) {
		return o, o.State == Retry && !now.Before(o.Next)
	}

	s, ok := w.seen[i.Key]
	if !ok || !sameVersion(s.info, i) {
		s = observation{i, now}
		w.seen[i.Key] = s
	}
	if w.spec.settle > 0 && (now.Sub(s.since) < w.spec.settle || now.Sub(i.Modified) < w.spec.settle) {
		return Object{}, false
	}
	return newObject(i, Retry), true
}

// load attempts one version of an object and records the outcome. It returns only errors of the node itself.
func (w *Watch) load(ctx context.Context, o Object) error {
	release, err := w.cfg.Queue.Acquire(ctx, w.spec.Table)
	if err != nil {
		return err
	}
	defer release()

	failpoint.Hit("inbox/due")
	o.Tries++
	receipt, err := w.attempt(ctx, &o)
	if ctx.Err() != nil && err != nil {
		return ctx.Err() // stopped or handed over: the attempt does not count
	}
	if err == nil {
		o.State, o.Delivery, o.Error, o.Code = Loaded, receipt.DeliveryID, "", ""
		w.noteLoaded(o.Key)
		failpoint.Hit("inbox/loaded")
		err := w.progress.save(ctx, o)
		failpoint.Hit("inbox/recorded")
		return err
	}

	o.fail(err, w.now())
	w.cfg.Logger.Warn("cannot load inbox object", "code", o.Code, "tries", o.Tries, "state", o.State)
	return w.progress.save(ctx, o)
}

// attempt loads an object. It recovers from panics, or one object could crash the node at every start.
func (w *Watch) attempt(ctx context.Context, o *Object) (receipt *ingest.Receipt, err error) {
	defer panics.Recover(w.cfg.Logger, &err)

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

	named, _ := w.spec.pattern.Match(matchKey(o.Key))
	req.Table, req.FileName = w.spec.Table, path.Base(matchKey(o.Key))
	req.Source, req.Period = cmp.Or(named.Source, req.Source), cmp.Or(named.Period, req.Period)
	req.FromInbox, req.HasRival = true, w.hasRival(o.Key)
	if !o.wanted {
		req.Admit = w.admit
	}
	if req.Body, err = w.verified(ctx, o, body); err != nil {
		return nil, err
	}
	req.Intent = func(delivery schema.ID) error {
		o.Tried = append(o.Tried, delivery)
		err := w.progress.save(ctx, *o)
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
