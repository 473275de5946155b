package planner

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/resultcache"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// A cached result is checked when it is asked for; no change has to find the entries that it affects.
//
//	the access policy has changed         miss
//	nothing in the catalog has changed    hit, without binding
//	something else has changed            compare the read set, then bind for names, rights and warnings

// maxCacheLookups bounds how often a query finds an outdated entry or waits for another before it runs by itself.
const maxCacheLookups = 6

type (
	cacheEntry = resultcache.Entry[*cachedQuery]
	cacheFill  = resultcache.Fill[*cachedQuery]
)

// cachedQuery describes a cached result.
type cachedQuery struct {
	fields    []batch.Field
	estimate  Estimate
	footprint Footprint // without snapshots and plans, which would pin their memory
	decisions guard.Decisions
	// The warnings of evaluation: those before the first row, and all.
	early, raised []expr.Warning

	checked atomic.Pointer[cacheCheck]

	partial *scatter.Partial // in place of all that, if the entry has partial aggregates
}

// cacheCheck is the last state of the catalog in which a result was found valid.
type cacheCheck struct {
	state    catalogState
	scans    []scanRead
	warnings []Warning // of binding, which may depend on rows that the query does not read
}

// catalogState is equal for statements that see the same catalog.
type catalogState struct{ version, pastIndex uint64 }

func (s *execution) catalogState() catalogState {
	state := catalogState{version: catalogVersion(s.guard.Today())}
	if s.snap.Index() != s.guard.Today().Index() {
		state.pastIndex = s.snap.Index()
	}
	return state
}

// CachedBytes returns the memory that cached results take.
func (e *Engine) CachedBytes() int64 { return e.results.Bytes() }

// runCached answers a query from the cache, from an identical one that is running, or by running it.
func (s *execution) runCached(q sqlparse.Query) (*Result, error) {
	if len(s.footprint.Tables) > 0 || len(s.env.Warnings.Since(0)) > 0 {
		return s.planAndStart(q) // EXECUTE ... USING has left traces that are no part of this query
	}

	key, keyBytes := s.cacheKey()
	s.resultKey = &key
	for range maxCacheLookups {
		entry, fill, own := s.results.Get(key)
		if own {
			return s.runAndFill(q, fill, keyBytes)
		}
		if entry == nil {
			retry, err := fill.Await(s.ctx)
			if err != nil {
				return nil, err
			}
			if !retry {
				break
			}
			continue
		}

		if check := s.validate(q, entry.About); check != nil {
			return s.replay(entry, check)
		}
		s.results.Remove(entry)
		s.results.Release(entry)
	}
	return s.planAndStart(q)
}

// validate returns nil unless running the query would give the cached result.
func (s *execution) validate(q sqlparse.Query, cached *cachedQuery) *cacheCheck {
	earlier, last, state := cached.footprint.read, cached.checked.Load(), s.catalogState()
	if earlier.rules != s.footprint.read.rules || !s.dropsAlike(&cached.footprint) {
		return nil
	}
	if last.state == state {
		return last
	}

	earlier.scans = last.scans
	scans, ok := s.footprint.unchangedScans(&earlier)
	if !ok {
		return nil
	}

	probe := *s
	probe.footprint, probe.warnings = new(*s.footprint), nil
	b, undecided := probe.newBinder(), false
	b.OnDoubt = func(d doubt.Doubt) { probe.doubts = append(probe.doubts, d) }
	_, err := probe.bindQuery(b, q)
	for _, d := range probe.doubts {
		undecided = undecided || !probe.warnIfHeld(d, &earlier)
	}
	if err != nil || undecided || !slices.Equal(probe.footprint.read.definitions, earlier.definitions) {
		return nil
	}
	if slices.ContainsFunc(scans, func(scan scanRead) bool { return probe.isBehind(scan.Scan) }) {
		return nil // a materialized view's own rows do not change when it falls behind
	}

	check := &cacheCheck{state: state, scans: scans, warnings: probe.warnings}
	cached.checked.Store(check)
	return check
}

// replay makes the statement look as if it had run, to its caller and to the audit log.
func (s *execution) replay(entry *cacheEntry, check *cacheCheck) (*Result, error) {
	s.atEnd(func() { s.results.Release(entry) })
	cached, f := entry.About, s.footprint
	*f = cached.footprint
	f.snap, f.today = s.snap, s.guard.Today()
	f.read.scans, f.guard = check.scans, s.guard
	s.guard.Adopt(cached.decisions)
	s.warnings = append(s.warnings, check.warnings...)
	s.raise(cached.early)

	// A limit refuses a query whether or not somebody has run it before.
	if err := cmp.Or(s.checkEstimate(cached.estimate), s.refuseUnchosenStudy(), s.refuseDoubtful()); err != nil {
		return nil, err
	}
	if err := s.refuseMistakes(); err != nil {
		return nil, err
	}
	s.meter.hit = true
	rows := &cachedRows{execution: s, cached: cached, batches: entry.Batches}
	return &Result{Fields: slices.Clone(cached.fields), Estimate: cached.estimate, source: rows}, nil
}

func (s *execution) raise(warnings []expr.Warning) {
	for _, w := range warnings {
		s.env.Warnings.Add(w)
	}
}

// runAndFill runs a query, and keeps its result if it is repeatable.
func (s *execution) runAndFill(q sqlparse.Query, fill *cacheFill, keyBytes int) (*Result, error) {
	s.atEnd(fill.Close)
	filling := false
	defer func() {
		if !filling && s.ctx.Err() == nil {
			fill.Abandon()
		}
	}()

	f, before := s.footprint, len(s.warnings)
	plan, err := s.planQuery(q)
	if err != nil {
		return nil, err
	}
	if !f.read.repeatable() || len(f.reads) == 0 {
		fill.Abandon()
		return s.startWidening(q, plan)
	}

	early := s.env.Warnings.Since(0)
	res, err := s.startWidening(q, plan)
	if err != nil {
		return nil, err
	}
	if s.wideQuotients {
		early = nil // they were those of the first plan, and the rows raise their own
	}
	cached := &cachedQuery{
		fields: slices.Clone(res.Fields), estimate: res.Estimate, early: early,
		footprint: f.detached(s.trail.reads()), decisions: s.guard.Decisions(f.Tables),
	}
	cached.checked.Store(&cacheCheck{s.catalogState(), f.read.scans, slices.Clone(s.warnings[before:])})

	filling = true
	res.source = &fillingRows{rowSource: res.source, exec: s, fill: fill, cached: cached, size: cached.size(keyBytes)}
	fill.Pause()
	return res, nil
}

// detached returns a copy that may outlive the statement.
func (f *Footprint) detached(reads []audit.Read) Footprint {
	f.measureScans()
	out := *f
	out.Tables, out.reads = slices.Clip(f.Tables), slices.Clip(f.reads)
	out.read.definitions, out.shown = slices.Clip(f.read.definitions), slices.Clip(f.shown)
	out.lists = slices.Clip(f.lists)
	out.deliveries, _ = f.Deliveries(audit.MaxListed + 1)
	out.snap, out.today = nil, nil
	out.guard, out.exposure = nil, disclosure{asOf: slices.Clip(f.exposure.asOf), cached: reads}
	out.trees = []logical.Node{&logical.Values{}} // it has read, and deliveries says what
	return out
}

// size estimates the memory of the description. Most of it is filters, which grow with the SQL that they come from.
func (c *cachedQuery) size(keyBytes int) int64 {
	text := keyBytes
	for _, d := range c.footprint.read.definitions {
		text += len(d.query)
	}
	for _, r := range c.footprint.exposure.cached {
		text += len(r.Columns) + len(r.Masked) + len(r.Sources) // a string header has 16 bytes
	}
	return int64(1024*(1+len(c.footprint.read.scans)+len(c.decisions)) + 128*len(c.fields) + 16*text)
}
