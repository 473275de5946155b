package check

import (
	"context"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
)

// If a file has its patients under another heading, such as that of the tests or the units, every reader sees their
// numbers, and no erasure finds them. A source's first file has no past that would show it.

// maxOtherSources is how many of the table's other sources a first file is compared with.
const maxOtherSources = 5

// FindExposed returns the ID of a column that seems to have the patients' numbers although readers get it, or 0. Its
// finding quotes no cell, neither of this file nor of another source.
func (f *File) FindExposed(ctx context.Context, r *receipt.Receipt) (column uint32) {
	roles := f.Roles
	if roles == nil || roles.patient < 0 {
		return 0
	}
	ordinal, reason := f.exposedColumn(ctx, r.Source)
	if ordinal < 0 {
		return 0
	}

	c, fault := f.Table.Columns[ordinal], "patients and tests exchanged"
	if ordinal != roles.test {
		fault = "patients in " + c.Name
	}
	if f.Approvals.Cover(fault) {
		return 0
	}
	r.Find(finding.ExchangedIdentifiers, "column %q seems to have the patients of column %q: %s; if so, decline this "+
		"file, which would show their numbers to every reader", c.Name, f.Table.Columns[roles.patient].Name, reason)
	return c.ID
}

// exposedColumn returns -1 if the patients seem to be in their own column only.
func (f *File) exposedColumn(ctx context.Context, source string) (ordinal int, reason string) {
	roles := f.Roles
	hasTests := roles.test >= 0 && roles.test != roles.patient
	switch {
	case hasTests && roles.pairs.unitFollowsPatient():
		return roles.test, "the unit depends on the patient, and not on the test"
	case hasTests && f.IsFirst && roles.pairs.patientsAreAmong(f.testsOfOtherSources(ctx, source)):
		return roles.test, "most of the file's patients are known to the table as tests"
	}
	return roles.likeliestPatients()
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
