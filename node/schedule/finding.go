package schedule

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

// maxFindingKeys keeps a statement that lists them within the length that HTTP allows.
const maxFindingKeys = 5000

// Finding is what a notice links to: the query of a run that has found rows. Like a short link, it is for anybody who
// has its address and may run the query, and it has nothing that the caller has not read with their own rights.
type Finding struct {
	Title    string            `json:"title,omitempty"`
	SQL      string            `json:"sql"`
	View     string            `json:"view,omitempty"`
	Params   map[string]string `json:"params,omitempty"`
	Database string            `json:"database,omitempty"`
	TimeZone string            `json:"time_zone,omitempty"`
	Study    string            `json:"study,omitempty"` // through which the schedule reads
	DueAt    time.Time         `json:"due_at"`

	OncePer string   `json:"once_per,omitempty"`
	Keys    []string `json:"keys,omitempty"` // of the rows that were new in the run, and that the caller reads today
	More    bool     `json:"more,omitempty"` // there are over 5,000 of them
}

func errNoFinding() error {
	return errs.New(errs.NotFound, "unknown-run", "what this notice was about is no longer kept").
		WithHint("the schedule has been deleted, or has run many times since; ask its owner")
}

// Finding returns what a run of anybody's schedule has found.
func (s *Scheduler) Finding(ctx context.Context, name, runID string) (Finding, error) {
	if err := s.cfg.Catalog.Barrier(ctx); err != nil { // a notice can be quicker than this node's catalog
		return Finding{}, err
	}
	d, err := s.definitions.Lookup(name)
	snap, spec := s.cfg.Catalog.Snapshot(), &d.Body
	if err != nil || spec.SQL == "" || len(spec.Notify) == 0 || runID == "" {
		return Finding{}, errNoFinding()
	}
	run, added, ok := findRun(snap, &d, runID)
	if !ok {
		return Finding{}, errNoFinding()
	}

	rights := s.access.Rights(ctx)
	text := naming.Text{SQL: spec.SQL, Database: spec.Database}
	if !d.ManagedBy(rights) && len(naming.Reader{Snap: snap, Rights: rights}.Patients(text)) > 0 {
		return Finding{}, naming.ErrWithheld("the question of this alert")
	}

	f := Finding{
		Title: spec.Title, SQL: spec.SQL, View: spec.View, Params: map[string]string{}, Database: spec.Database,
		TimeZone: spec.TimeZone, Study: d.Owner.Study.Name(), DueAt: run.DueAt, OncePer: spec.OncePer,
	}
	for name, value := range spec.request(&run).Params {
		if at, isTime := value.(time.Time); isTime {
			value = at.Format(time.RFC3339Nano)
		}
		f.Params[name] = fmt.Sprint(value)
	}
	if err := s.readAsCaller(ctx, spec, &run, added, &f); err != nil {
		return Finding{}, err
	}
	return f, nil
}

// findRun returns a run that has found rows, and the digests of the new ones that are still in the answer.
func findRun(snap *catalog.Snapshot, d *definition, id string) (_ Run, added []digest, ok bool) {
	for _, r := range loadSeen(snap, d).Runs {
		if r.ID == id {
			return Run{ID: id, DueAt: r.DueAt}, r.digests(), true
		}
	}

	p, _, _ := loadProgress(snap, d.ID) // a damaged record has no runs
	if i := slices.IndexFunc(p.Open, func(r openRun) bool { return r.ID == id }); i >= 0 {
		return p.Open[i].Run, nil, p.Open[i].Executed
	}
	for _, body := range snap.Records(historyKind).Prefix(d.ID + "/") {
		var r Run
		if storedjson.Decode(body, &r, "a run") == nil && r.ID == id {
			return r, nil, r.Rows > 0
		}
	}
	return Run{}, nil, false
}

// readAsCaller fails unless the caller may run the query. It adds the keys that the caller's own rows have in common
// with the new ones. The digests themselves would tell of rows that the caller may not read.
func (s *Scheduler) readAsCaller(ctx context.Context, spec *Spec, run *Run, added []digest, f *Finding) error {
	req := spec.request(run)
	req.Key, req.Detached, req.ReadOnly, req.DryRun = "", false, true, len(added) == 0
	res, err := s.meter.Account(s.access.Rights(ctx), netip.Addr{}).Query(ctx, s.cfg.Engine, req)
	if err != nil {
		return withoutQuotation(err)
	}
	defer res.Close()
	if req.DryRun {
		return nil
	}

	wanted := map[digest]bool{}
	for _, d := range added {
		wanted[d] = true
	}
	err = spec.readKeys(ctx, res, func(key string) error {
		if d := digestOf(key); wanted[d] {
			delete(wanted, d)
			f.Keys = append(f.Keys, key)
		}
		return nil
	})
	f.More = len(f.Keys) > maxFindingKeys
	f.Keys = f.Keys[:min(len(f.Keys), maxFindingKeys)]
	return withoutQuotation(err)
}

// withoutQuotation keeps an error from showing the statement to somebody who may not run it.
func withoutQuotation(err error) error {
	e := errs.As(err)
	if e == nil {
		return err
	}
	if slices.Contains([]errs.Kind{errs.NotFound, errs.Denied}, e.Kind) || e.Code == "unknown-column" {
		return errs.New(errs.Denied, "access-denied", "this alert is about rows or columns that you may not read").
			WithHint("ask its owner, or a steward for the right")
	}
	e.SQL = nil
	return err
}
