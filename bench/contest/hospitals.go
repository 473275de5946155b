package contest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/storage/errs"
)

// hospitalsTrack is the platform of sizeTrack with many small hospitals and many analysts.
const hospitalsTrack = "hospitals"

// Hospitals is the shape of the track of that name.
type Hospitals struct {
	Count    int // 0: one for each rowsPerHospital
	Months   int
	Analysts int
	Idle     time.Duration // for which the node must write no new file to count as idle

	EqualSizes bool     // instead of Zipf's law
	Skip       []string // some of HospitalSteps
}

// The steps of the track that can be left out.
const (
	stepYardsticks = "yardsticks"
	stepPages      = "pages"
	stepQuestions  = "questions" // and all else that needs the rivals
)

// HospitalSteps returns the names that Hospitals.Skip takes.
func HospitalSteps() []string { return []string{stepYardsticks, stepPages, stepQuestions} }

func (h Hospitals) skips(step string) bool { return slices.Contains(h.Skip, step) }

const (
	rowsPerHospital = 6000
	minHospitals    = datagen.Yardsticks + 1
	maxMonths       = 120
	minAnalysts     = 2 // a common test and a rare one

	// maxBackgroundWork bounds the wait for a node to become idle.
	maxBackgroundWork = 30 * time.Minute
)

func (h Hospitals) check() error {
	maxAnalysts := len(datagen.TestsOfAnalysts())
	switch {
	case h.Count != 0 && h.Count < minHospitals:
		return errs.New(errs.Invalid, "bad-number", "there must be at least %d hospitals", minHospitals)
	case h.Months < 1 || h.Months > maxMonths:
		return errs.New(errs.Invalid, "bad-number", "there must be 1 to %d months", maxMonths)
	case h.Analysts < minAnalysts || h.Analysts > maxAnalysts:
		return errs.New(errs.Invalid, "bad-number", "there must be %d to %d analysts", minAnalysts, maxAnalysts)
	case h.Idle <= 0:
		return errs.New(errs.Invalid, "bad-number", "the idle time must be positive")
	}
	for _, step := range h.Skip {
		if !slices.Contains(HospitalSteps(), step) {
			return errs.New(errs.Invalid, "bad-track", "the track has no step %q to skip; its steps are %s",
				step, strings.Join(HospitalSteps(), ", "))
		}
	}
	return nil
}

// mirrorDir is outside the node's data directory, so that the two are measured apart.
func (c *Config) mirrorDir() string { return filepath.Join(c.Work, "engines", "mirror") }

// crowdedPlatform is a sizedPlatform with a long tail of hospitals.
type crowdedPlatform struct {
	sizedPlatform
	tail    datagen.LongTail
	results int64 // delivered so far, without their amendments
}

// runHospitals lets the late yardsticks deliver last, so that the pages see only the hospitals that were asked for.
func (r *runner) runHospitals(ctx context.Context) error {
	r.result.About = "Many hospitals deliver into a protected table that was set up from a sample, on a node with " +
		"a mirror. An analyst asks under opt-outs, bypassing the cache of results. The rivals have that analyst's " +
		"rows in one table, sorted by test and time."
	r.result.Cold = "not measured"
	shape := r.cfg.Hospitals
	r.result.Platform = &report.Platform{Hospitals: shape.Count, Months: shape.Months, Analysts: shape.Analysts}
	if shape.skips(stepPages) {
		r.result.Platform.Analysts = 1
	}

	own, ok := r.engines[0].(*engine.Assay)
	if !ok {
		panic("BUG: the track hospitals runs " + r.engines[0].Name())
	}
	if err := os.MkdirAll(r.cfg.mirrorDir(), 0o700); err != nil { // it stays empty if a flag moves the mirror
		return err
	}
	tail := datagen.NewLongTail(r.cfg.Rows, datagen.TailShape{
		Hospitals: shape.Count, Months: shape.Months, EqualSizes: shape.EqualSizes,
		NoYardsticks: shape.skips(stepYardsticks),
	}, r.cfg.Seed)
	p := &crowdedPlatform{sizedPlatform: *r.newSizedPlatform(own, tail.Laboratories), tail: tail}
	if err := p.prepare(ctx); err != nil {
		return err
	}
	if err := p.loadAll(ctx); err != nil {
		return err
	}
	if !shape.skips(stepPages) {
		if err := p.measurePages(ctx); err != nil {
			return err
		}
	}
	if !shape.skips(stepQuestions) {
		if err := p.askIdleNode(ctx); err != nil {
			return err
		}
		if err := p.measureInserts(ctx, tail.Month(tail.Months-1)); err != nil {
			return err
		}
	}
	if err := p.countRows(ctx); err != nil {
		return err
	}
	if err := p.measureYardsticks(ctx, tail.Late(), "late", "early"); err != nil {
		return err
	}

	entry := r.engineReport(p.Assay)
	for _, a := range r.result.Activities {
		entry.PeakBytes = max(entry.PeakBytes, a.PeakBytes)
	}
	return nil
}

// loadAll records the cost of all loads together with the background work that they cause, and then an idle node.
func (p *crowdedPlatform) loadAll(ctx context.Context) error {
	if err := p.measureYardsticks(ctx, p.tail.Early(), "early", ""); err != nil {
		return err
	}
	for month := range p.tail.Months - 1 {
		if err := p.deliverMonth(ctx, p.tail.Month(month)); err != nil {
			return err
		}
	}
	idle, err := p.loadLastMonth(ctx)
	if err != nil {
		return err
	}

	result, entry := p.run.result, p.run.engineReport(p.Assay)
	entry.Load, entry.Settled = &report.Load{}, "background work"
	for _, a := range result.Activities {
		entry.Load.Seconds += a.Seconds
		entry.Load.CPUSeconds += a.CPUSeconds
		entry.Load.PeakBytes = max(entry.Load.PeakBytes, a.PeakBytes)
		result.Platform.BytesWritten += a.BytesWritten
		if a.Name == backgroundWork {
			entry.Load.SettleSeconds += a.Seconds
		}
	}
	p.record(idle)
	entry.IdleBytes, _ = engine.Memory(p.PID())
	result.Data.Files, result.Data.CSVBytes = p.sentFiles, p.sentBytes
	if entry.Bytes, err = p.Bytes(ctx, p.run.cfg.suite().Tables); err != nil {
		return err
	}
	data, mirror, err := p.diskUsage()
	entry.DirBytes, result.Platform.Files, result.Platform.MirrorBytes = data.Bytes, data.Files, mirror.Bytes
	return err
}

const monthOfFiles = "all other hospitals' files"

func (p *crowdedPlatform) deliverMonth(ctx context.Context, deliveries []datagen.Delivery) error {
	return p.measure(monthOfFiles, deliveries[0].Period(), func() error { return p.deliverAll(ctx, deliveries) })
}

// loadLastMonth begins and ends with an idle node, so that the month is charged its own background work and no other.
// It returns the last idle interval.
func (p *crowdedPlatform) loadLastMonth(ctx context.Context) (idle report.Activity, err error) {
	deliver := p.deliverMonth
	if !p.run.cfg.Hospitals.skips(stepQuestions) {
		deliver = p.deliverAmidQuestions
	}
	if _, err := p.awaitIdle(ctx, "before the last month"); err != nil {
		return idle, err
	}
	if err := p.loadRivals(ctx); err != nil {
		return idle, err
	}

	result, deliveries := p.run.result, p.tail.Month(p.tail.Months-1)
	earlierActivities, earlierRows := len(result.Activities), p.sentRows
	if err := deliver(ctx, deliveries); err != nil {
		return idle, err
	}
	idle, err = p.awaitIdle(ctx, "after the loads")

	cost := &result.Platform.LastMonth
	cost.Files, cost.Rows = len(deliveries), p.sentRows-earlierRows
	for _, a := range result.Activities[earlierActivities:] {
		cost.CPUSeconds += a.CPUSeconds
	}
	return idle, err
}

func (p *crowdedPlatform) deliverAll(ctx context.Context, deliveries []datagen.Delivery) error {
	const logEvery = 500
	for i, d := range deliveries {
		if err := p.deliver(ctx, d); err != nil {
			return err
		}
		p.results += p.labs.NewResults(d)
		if (i+1)%logEvery == 0 {
			p.run.cfg.Logf("%s: %d of %d files are loaded", d.Period(), i+1, len(deliveries))
		}
	}
	return nil
}

// measureYardsticks measures each file by itself. A hospital's first is of another kind, since it amends nothing.
func (p *crowdedPlatform) measureYardsticks(
	ctx context.Context, years [][]datagen.Delivery, when, baseline string,
) error {
	for _, year := range years {
		for i, d := range year {
			a := report.Activity{When: when, Baseline: baseline}
			a.Name = fmt.Sprintf("monthly file of %d rows", p.tail.MonthlyResults(d.Hospital))
			if i == 0 {
				a.Name = fmt.Sprintf("first file of %d rows", p.tail.MonthlyResults(d.Hospital))
				a.Baseline = "" // one file is too few for a ratio
			}
			if err := p.measureAs(a, func() error { return p.deliverAll(ctx, year[i:i+1]) }); err != nil {
				return err
			}
		}
	}
	return nil
}

const backgroundWork = "background work"

// awaitIdle leaves the node alone until an interval passes in which neither compaction nor the mirror adds a file. It
// records the earlier intervals as background work, and returns the last.
func (p *crowdedPlatform) awaitIdle(ctx context.Context, when string) (report.Activity, error) {
	interval := p.run.cfg.Hospitals.Idle
	wait := func() error {
		select {
		case <-time.After(interval):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}

	before, err := p.countFiles()
	if err != nil {
		return report.Activity{}, err
	}
	for start := time.Now(); time.Since(start) < maxBackgroundWork; {
		a, waitErr := p.cost(report.Activity{Name: backgroundWork, When: when}, wait)
		after, err := p.countFiles()
		if err := errors.Join(waitErr, err); err != nil {
			return a, err
		}
		if after == before {
			a.Name, a.When = "idle node", "for "+interval.String()
			return a, nil
		}
		p.record(a)
		before = after
	}
	return report.Activity{}, fmt.Errorf("the node still writes files %s after the last load", maxBackgroundWork)
}

func (p *crowdedPlatform) diskUsage() (data, mirror engine.DiskUsage, err error) {
	if data, err = engine.DirUsage(p.DataDir()); err != nil {
		return data, mirror, err
	}
	mirror, err = engine.DirUsage(p.run.cfg.mirrorDir())
	return data, mirror, err
}

func (p *crowdedPlatform) countFiles() (int, error) {
	data, mirror, err := p.diskUsage()
	return data.Files + mirror.Files, err
}

// countRows checks that each result counts once. It comes after the pages, whose caches it would warm.
func (p *crowdedPlatform) countRows(ctx context.Context) (err error) {
	counts := p.run.result.Platform
	if err := p.SignIn(p.member); err != nil {
		return err
	}
	if counts.VisibleRows, err = count(ctx, p.Assay, "labs"); err != nil {
		return err
	}
	if err := p.SignIn(p.administrator); err != nil {
		return err
	}
	counts.SentRows, counts.LiveRows = p.sentRows, p.results
	return expectCount(ctx, p.Assay, "labs", p.results)
}
