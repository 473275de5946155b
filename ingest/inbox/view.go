package inbox

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// namedInBrief is how many files a summary names.
const namedInBrief = 10

// View is a snapshot of an inbox. Only the node that scans it knows the last scan, and what that did not load.
type View struct {
	Name string `json:"name"`
	Spec
	Paused  bool   `json:"paused,omitempty"`
	Owner   string `json:"owner,omitempty"`
	Version uint64 `json:"version,omitempty"`
	State   string `json:"state"` // active, paused, waiting (for a resume after a restore), held or failing

	LastScan *time.Time `json:"last_scan,omitempty"`
	Error    string     `json:"error,omitempty"` // of the last scan, or why there is none
	Counts
	UnmatchedKeys []string `json:"unmatched_keys,omitempty"` // the first few

	ETag  string `json:"-"`
	Node  string `json:"-"` // that scans it
	Local bool   `json:"-"` // this node scans it, or leads while none does
}

// Counts has the number of objects in each state.
type Counts struct {
	Loaded    int `json:"loaded"`
	Retry     int `json:"retry"`
	Dead      int `json:"dead"`
	Waiting   int `json:"waiting"`
	Withdrawn int `json:"withdrawn"`
	Unmatched int `json:"unmatched"`
}

// Count counts objects that match the pattern.
func Count(objects []Object) Counts {
	n := map[string]int{}
	for i := range objects {
		n[objects[i].State]++
	}
	return Counts{Loaded: n[Loaded], Retry: n[Retry], Dead: n[Dead], Waiting: n[Waiting], Withdrawn: n[Withdrawn]}
}

// Get returns an inbox.
func (b *Inboxes) Get(name string) (View, error) {
	p, err := b.find(name)
	if err != nil {
		return View{}, err
	}
	return p.view(), nil
}

// List returns the inboxes by name.
func (b *Inboxes) List() []View {
	pollers, out := b.current(), []View{}
	for _, name := range slices.Sorted(maps.Keys(pollers)) {
		out = append(out, pollers[name].view())
	}
	return out
}

// Scans reports whether this node scans an inbox.
func (b *Inboxes) Scans(name string) bool {
	p, err := b.find(name)
	return err == nil && p.isScanner()
}

func (p *poller) view() View {
	p.mu.Lock()
	last, failed, listed := p.last, p.failed, p.watch.lastListing()
	p.mu.Unlock()

	v := View{
		Name: p.Name, Spec: p.Body.Spec, Paused: p.Body.Paused, Owner: p.Owner.Name, Version: p.Version,
		State: "active", Counts: Count(p.objects(listed)), ETag: p.ETag(), Node: p.state.Node, Local: p.reports(),
	}
	v.Unmatched = listed.unmatchedCount
	for _, o := range listed.unmatched[:min(len(listed.unmatched), namedInBrief)] {
		v.UnmatchedKeys = append(v.UnmatchedKeys, o.Key)
	}
	if !last.IsZero() {
		v.LastScan = &last
	}

	switch held := p.held(); {
	case held != nil:
		v.State, failed = "held", held
	case p.Body.Paused:
		v.State = "paused"
	case p.state.Waits:
		v.State = "waiting"
		failed = cmp.Or[error](failed, errs.New(errs.Conflict, "inbox-waiting",
			"the inbox is paused since the restore of a backup; go on with assay inbox resume %s", p.Name))
	case failed != nil:
		v.State = "failing"
	}
	if e := errs.As(failed); e != nil {
		v.Error = e.Error()
	} else if failed != nil {
		v.Error = "the location could not be scanned; see the server log"
	}
	return v
}

// objects returns the recorded objects and the waiting ones, which replace their earlier versions.
func (p *poller) objects(listed listing) []Object {
	recorded := slices.DeleteFunc(p.progress.all(), func(o Object) bool {
		_, waits := slices.BinarySearchFunc(listed.waiting, o, byKey)
		_, unproven := slices.BinarySearchFunc(listed.unproven, o, byKey)
		return waits || unproven
	})
	return slices.Concat(recorded, listed.waiting, listed.unproven)
}

// Objects lists an inbox's objects in a state by key. If state is empty, it lists all that match the pattern.
func (b *Inboxes) Objects(name, state string) ([]Object, error) {
	find := b.find
	if state == Waiting {
		find = b.findListed
	}
	p, err := find(name)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	listed := p.watch.lastListing()
	p.mu.Unlock()
	if state == Unmatched {
		return slices.Clone(listed.unmatched), nil
	}

	pattern, _ := naming.Parse(p.Body.Pattern) // nil only if the inbox is damaged
	objects := slices.DeleteFunc(p.objects(listed), func(o Object) bool { return state != "" && o.State != state })
	slices.SortFunc(objects, byKey)
	for i, o := range objects {
		if pattern != nil {
			slot, _ := pattern.Match(matchKey(o.Key))
			objects[i].Source = cmp.Or(slot.Source, p.Body.Params["source"])
		}
		objects[i].Error = b.errorTextsOf(p.ID).explain(o)
	}
	return objects, nil
}

// findListed waits a little for the first listing of an inbox that waits. No files would look like nothing to decide.
func (b *Inboxes) findListed(name string) (*poller, error) {
	const patience, pause = 10 * time.Second, 100 * time.Millisecond
	for began := time.Now(); time.Since(began) < patience && b.ctx.Err() == nil; loop.Sleep(b.ctx, pause) {
		p, err := b.find(name)
		if err != nil || !p.waits() || p.view().LastScan != nil {
			return p, err
		}
	}
	return nil, errs.New(errs.Conflict, "inbox-waiting", "inbox %q has not listed its files yet", name).
		WithHint("try again; assay inbox list says what holds it")
}
