package planner

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/steps"
)

// The probe of a warning may always read cheapProbeBytes, and beyond that twice what its query does. A doubt that would
// cost more, or comes after maxProbes, is taken to hold. The probes of a refusal have no such limits.
const (
	cheapProbeBytes = 64 << 20
	maxProbes       = 96
)

// probeSteps is the part of the planning budget that building and planning probes may take: those of all warnings
// together, or those of one refusal. A warning that would need more is given as well.
const probeSteps = steps.Limit / 6

// probingBinder is executingBinder for a tree whose plan will decide on its doubts.
func (s *execution) probingBinder() *bind.Binder {
	b := s.executingBinder()
	if !b.PlanOnly {
		b.OnRefusal = func(d doubt.Doubt) { s.doubts = append(s.doubts, d) }
		b.OnDoubt = b.OnRefusal
	}
	return b
}

// resolveDoubts turns those that hold for the rows of a plan into warnings, or into a refusal.
func (s *execution) resolveDoubts(b *bind.Binder, plan *physical.Plan) error {
	doubts, read := s.doubts, &s.footprint.read
	s.doubts, s.footprint.empty = nil, returnsNoRows(plan.Logical)
	if len(doubts) == 0 {
		return s.refuseDoubtful()
	}
	affordable := s.affords(plan)
	if affordable && s.release == nil {
		if err := s.admit(plan); err != nil {
			return err
		}
		if s.req.Deferred { // it may never run
			defer s.releasePermit()
		}
	}

	if read.verdicts == nil {
		read.verdicts = map[string]bool{}
	}
	if affordable {
		var err error
		if doubts, err = s.judgeFigures(b, doubts); err != nil {
			return err
		}
	}

	lastStep := s.env.Steps.Used() + probeSteps
	for _, d := range doubts {
		if d.Refusal == nil {
			if s.isNeedless(d) {
				continue
			}
			read.verdicts[d.Message] = read.verdicts[d.Message] || !affordable || s.holds(b, d, plan, lastStep)
			s.warnIfHeld(d, read)
		} else if affordable {
			// This probe is no optional work: if it exhausts the steps, the statement is refused.
			found, err := s.runProbe(b, d.Test.Probe, unlimited)
			if found {
				return d.Refusal
			}
			if err != nil && !errs.Is(err, errs.Meaning) { // the statement itself reports a bad cell
				return err
			}
		}
	}
	if !affordable { // the budget refuses the statement, and no doubt has been examined
		return nil
	}
	return s.refuseDoubtful()
}

// judgeFigures refuses the statement if the doubt about one of its figures holds. It returns the doubts that can only
// warn.
func (s *execution) judgeFigures(b *bind.Binder, doubts []doubt.Doubt) (rest []doubt.Doubt, err error) {
	defer s.env.Steps.BeginApart().End(&err)
	var found Doubts
	for _, d := range doubts {
		if d.Figure == nil || !s.mayRefuse(d.Code) {
			rest = append(rest, d)
			continue
		}
		if found.hasEnoughOf(d) {
			continue
		}

		switch verdict, err := s.judge(b, d); {
		case err != nil:
			return nil, err
		case verdict == isWrong:
			s.addFinding(b, &found, d)
		case verdict == isRight:
			s.footprint.read.verdicts[d.Message] = false
		default:
			rest = append(rest, d)
		}
	}
	return rest, s.refuse(&found)
}

// verdict is what the rows of a statement say of a figure.
type verdict uint8

const (
	isUnexamined verdict = iota // no probe could be built, which is no reason to refuse
	isRight
	isWrong
)

// judge runs the probes of a doubt to their end, however much they read. If a statement is too complex for the exact
// probes, the verdict is that of the coarse one before them, which has found doubtful rows among the statement's own.
func (s *execution) judge(b *bind.Binder, d doubt.Doubt) (v verdict, err error) {
	s.env.Steps.TryWithin(probeSteps, func() {
		test := d.Test.Built()
		if test.Always() {
			return
		}
		holds := test.Holds(func(probe logical.Node) (found bool) {
			if err == nil {
				found, err = s.runProbe(b, probe, unlimited)
			}
			if found {
				v = isWrong
			}
			return found
		})
		if v = isRight; holds {
			v = isWrong
		}
	})
	return v, err
}

func (s *execution) releasePermit() {
	s.release()
	s.release = nil
}

// isNeedless reports whether an earlier warning has said what a doubt would.
func (s *execution) isNeedless(d doubt.Doubt) bool {
	return d.Minor && slices.ContainsFunc(s.warnings, func(w Warning) bool { return w.Code == d.Code })
}

// warnIfHeld reports whether there is a verdict on a doubt, or none is needed.
func (s *execution) warnIfHeld(d doubt.Doubt, read *readSet) bool {
	if s.isNeedless(d) {
		return true
	}
	holds, known := read.verdicts[d.Message]
	if holds {
		s.warnOnce(Warning{Code: d.Code, Message: d.Message})
	}
	return known
}

func (s *execution) holds(b *bind.Binder, d doubt.Doubt, query *physical.Plan, lastStep int) bool {
	holds := true
	s.env.Steps.TryWithin(lastStep-s.env.Steps.Used(), func() {
		queryBytes := query.Bytes + s.meter.earlier.Bytes // a recursive CTE has run before its query
		test, budget := d.Test.Built(), max(cheapProbeBytes, 2*queryBytes)
		// An estimate would tell a restricted reader of hidden rows, and is no reason to refuse a strict one.
		if test.Early || s.footprint.restricted || s.req.HidesWarnings && s.hasStrictWarnings() {
			budget = math.MaxInt64
		}
		holds = test.Holds(func(probe logical.Node) bool { return s.mayFind(b, probe, budget) })
	})
	return holds
}

// mayFind reports false if a probe has run to its end without a row.
func (s *execution) mayFind(b *bind.Binder, tree logical.Node, budget int64) bool {
	if s.probes++; s.probes > maxProbes {
		return true
	}
	found, err := s.runProbe(b, tree, budget)
	return found || err != nil
}

var errProbeTooCostly = errors.New("the probe would read too much")

// unlimited is the budget of a probe that runs even if it reads more than the statement itself may.
const unlimited = -1

// runProbe leaves no trace in the statement's warnings, figures or audit entry, and is not charged. A probe whose
// outcome is remembered needs no physical plan, and so no walk over the catalog.
func (s *execution) runProbe(b *bind.Binder, tree logical.Node, budget int64) (found bool, err error) {
	probe, read := s.untraced(), &s.footprint.read
	probe.rollupUse = rollupsForProbes
	if tree, err = probe.applyRules(b, tree); err != nil {
		return false, err
	}
	isTooCostly := func(plan *physical.Plan) bool {
		return budget != unlimited && (plan.Bytes > budget || !s.affords(plan))
	}

	run := func(tree logical.Node) (bool, error) {
		plan, err := probe.planPhysical(tree)
		if err == nil && isTooCostly(plan) && len(plan.Indexed) > 0 {
			plan, err = plan.FromSegments() // whose estimate is finer
		}
		if err != nil {
			return false, err
		}
		if isTooCostly(plan) {
			return false, errProbeTooCostly
		}
		return s.findsRow(plan)
	}
	if read.volatile || probe.footprint.read.system || s.req.Debug != (Debug{}) {
		found, err = run(tree)
	} else {
		versions := doubt.Versions{Snapshot: s.snap, Rows: s.versionOfRows, History: s.versionOfHistory}
		found, err = s.probed.Run(tree, versions, run)
	}
	if errors.Is(err, errProbeTooCostly) {
		return false, err
	}

	for _, scan := range probe.footprint.read.scans[len(read.scans):] { // a cached verdict rests on them
		scan.probe = true
		read.scans = append(read.scans, scan)
	}
	return found, err
}

// untraced returns a copy of the statement, whose plans leave no trace in it.
func (s *execution) untraced() *execution {
	out := *s
	out.footprint, out.trail = new(*s.footprint), nil
	out.env = &expr.Env{Zone: s.env.Zone, Now: s.env.Now, Steps: s.env.Steps}
	return &out
}

// versionOfRows changes whenever a scan could return other rows.
func (s *execution) versionOfRows(scan *logical.Scan) string {
	return fmt.Sprintln(s.footprint.read.rules, s.req.Zone, s.versionOfTable(scan))
}

// versionOfHistory is versionOfRows without the deliveries that have become live or were retired.
func (s *execution) versionOfHistory(scan *logical.Scan) string {
	f := s.footprint
	return fmt.Sprintln(f.read.rules, s.req.Zone, f.today.Epoch(), scan.Table.Version, f.today.PatchedAt(scan.Table.ID))
}

// versionOfTable is versionOfRows for a plan that is the same for all readers and time zones.
func (s *execution) versionOfTable(scan *logical.Scan) string {
	f := s.footprint
	snap := cmp.Or(f.snapshotOf(scanRead{Scan: scan, today: scan.Version == f.today.Index()}), s.snap)
	return fmt.Sprintln(f.today.Epoch(), scan.Table.Version, f.today.PatchedAt(scan.Table.ID),
		physical.LastChange(scan, snap, f.zone))
}

var errRowFound = errors.New("the probe has found a row")

func (s *execution) findsRow(plan *physical.Plan) (bool, error) {
	err := s.readProbe(plan, func(*batch.Batch) error { return errRowFound })
	if errors.Is(err, errRowFound) {
		return true, nil
	}
	return false, err
}

// readProbe passes each batch that has rows to yield, until that fails.
func (s *execution) readProbe(plan *physical.Plan, yield func(*batch.Batch) error) error {
	ctx := expr.WithWarnings(s.ctx, &expr.Warnings{})
	stream, err := withRowsAsFallback(plan, func(plan *physical.Plan) (operator.Stream, error) {
		stream, err := s.runReusing(ctx, plan.Plan)
		if err != nil {
			return nil, err
		}
		return s.tracker.Follow(stream, plan.Plan), nil
	})
	if err != nil {
		return err
	}
	defer stream.Close() //nolint:errcheck // the outcome is known
	for {
		rows, err := stream.Next(ctx)
		if rows != nil && rows.NumSelected() > 0 {
			err = yield(rows)
		}
		if rows == nil || err != nil {
			return err
		}
	}
}

// mayHold implements bind.Binder.MayHold.
func (s *execution) mayHold(scan *logical.Scan, column uint32) bool {
	if t := s.temporaryTables().Get(scan.Table.Name); t != nil && scan.Table.ID == 0 {
		return t.Rows.HasValues(t.Def.ColumnByID(column))
	}

	snap := s.snap
	if scan.Version != 0 {
		var err error
		if snap, err = snap.At(scan.Version); err != nil {
			return true
		}
	}
	if s.statistics == nil || scan.Table.IsAttached() || s.isBehind(scan) {
		return true
	}
	return s.statistics.MayHold(s.ctx, snap, scan.Table.ID, column)
}
