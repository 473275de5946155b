package check

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
)

// If a file has its patients under the heading of the tests, every reader sees their numbers, and no erasure finds
// them. A source's first file has no past that would show it.

const exchangedFinding = "patients and tests exchanged"

// maxOtherSources is how many of the table's other sources a first file is compared with.
const maxOtherSources = 5

// warnOfExchange warns if the patients of a file behave like tests. It quotes no cell, neither of this file nor of
// another source.
func (f *File) warnOfExchange(ctx context.Context, r *receipt.Receipt) {
	roles := f.Roles
	if roles.patient < 0 || roles.test < 0 || roles.patient == roles.test {
		return
	}

	var reason string
	switch {
	case roles.pairs.unitFollowsPatient():
		reason = "the unit depends on the patient, and not on the test"
	case f.IsFirst && roles.pairs.patientsAreAmong(f.testsOfOtherSources(ctx, r.Source)):
		reason = "most of its patients are known to the table as tests"
	default:
		return
	}
	if !f.Approvals.Cover(exchangedFinding) {
		// It comes first, because the reason for holding a file is cut short.
		r.Warn("columns %q and %q seem to be exchanged: %s; if so, decline this file, which would show patients' "+
			"numbers to every reader", f.Table.Columns[roles.patient].Name, f.Table.Columns[roles.test].Name, reason)
		last := len(r.Warnings) - 1
		r.Warnings = slices.Concat(r.Warnings[last:], r.Warnings[:last])
	}
}

// SeemsExchanged reports whether WarnOfRoles has found that the test column may hold patients, in this file or in
// another month of its rolling export.
func (f *File) SeemsExchanged() bool {
	return slices.Contains(f.Approvals.Asked, approvalKey(exchangedFinding))
}

// unitFollowsPatient needs no other source, and so also works for one with test codes of its own.
func (p *pairs) unitFollowsPatient() bool {
	return p.rows >= manyCodes && 4*p.tests.otherUnits > p.rows && 20*p.patients.otherUnits < p.rows &&
		len(p.patients.values) > 1 && len(p.patients.values) < len(p.tests.values)
}

// patientsAreAmong reports whether most rows have a known test as their patient, and few as their test. Both can be so
// if a platform gives small numbers to patients and tests alike.
func (p *pairs) patientsAreAmong(tests map[string]bool) bool {
	return 2*p.patients.rowsAmong(tests) > p.rows && 4*p.tests.rowsAmong(tests) < p.rows
}

// testsOfOtherSources returns the tests in the latest deliveries of some other sources.
func (f *File) testsOfOtherSources(ctx context.Context, source string) map[string]bool {
	if f.Tests == nil {
		return nil
	}
	past := &pastTests{receipts: f.Receipts, snap: f.Snapshot, columns: f.Tests.Columns}
	tests, sources := map[string]bool{}, map[string]bool{}
	for d := range f.Snapshot.Deliveries(f.Table.ID) {
		isFile := d.Accepted > 0 && d.Amends.IsZero() && d.LiveAt(f.Snapshot.Index())
		if !isFile || d.Source == source || sources[d.Source] {
			continue
		}
		summary, err := past.summary(ctx, d)
		if err != nil { // another source's damage must not hold this file
			f.Logger.Warn("cannot read the tests of another source", "delivery", d.ID, "error", err)
		}
		for test := range resultsByTest(summary) {
			tests[test] = true
		}
		if sources[d.Source] = true; len(sources) == maxOtherSources {
			break
		}
	}
	return tests
}
