package protection

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Up to release 0.6, analysts read every unprotected table, hospitals loaded every table, and a subject needed no
// protection. The upgrade turns those rights into grants, except where they leak.

// Facts are what the upgrade needs to know about a table. The migration takes them from the catalog, and assay doctor
// from the API of a node that has not been upgraded.
type Facts struct {
	Table *schema.Table

	HasDeliveries bool // of hospitals
	IsEmpty       bool
	IsList        bool // a row policy or a release reads it
	// ShowsPatients says that it lists the patients of another table, or is computed from one that awaits its subject.
	ShowsPatients bool
}

// Closes reports whether analysts and other engines lose the table.
func (f Facts) Closes() bool {
	t := f.Table
	return access.AwaitsSubject(t) || f.ShowsPatients || t.Untraced && !t.FromProtected
}

// TakesFiles reports whether hospitals go on delivering. An empty table may have been set up for their first files.
func (f Facts) TakesFiles() bool {
	isSetUp := f.IsEmpty && f.Table.HasSubject() && !f.Table.IsCopy()
	return (f.HasDeliveries || isSetUp) && !f.IsList
}

func factsOf(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table) Facts {
	use, isList := UseOf(snap, policy, nil, t)
	_, expectsFiles := snap.Document(catalog.ExpectationsKind, t.ID, "")
	f := Facts{Table: t, IsList: isList, IsEmpty: snap.Totals(t.ID).Rows == 0}
	f.HasDeliveries = expectsFiles || len(snap.HeldOf(t.ID)) > 0
	for source := range snap.Sources(t.ID) {
		f.HasDeliveries = f.HasDeliveries || source != ""
	}
	f.HasDeliveries = f.HasDeliveries && !catalog.IsComputed(t)

	// A policy may also look its own table up, which does not make that a list.
	if len(use.Targets) > 0 && !slices.ContainsFunc(use.Targets, func(to Target) bool { return to.Table.ID != t.ID }) {
		f.IsList = false
	}
	namesPatients := func(to Target) bool { return to.Table.ID != t.ID && to.Identifier == to.Table.Subject.Column }
	f.ShowsPatients = slices.ContainsFunc(use.Targets, namesPatients) || summary.AwaitedInput(snap, t) != nil
	return f
}

// Upgrade makes the rights explicit, and protects every table that has a subject. It changes nothing a second time.
func Upgrade(ctx context.Context, store *access.Store) error {
	if store.Policy().HasImplicitRights() {
		if err := markEarlierTotals(ctx, store.Catalog()); err != nil {
			return err
		}
		// This precedes the protection, because it notes what the protection takes from analysts.
		if err := store.Update(ctx, endImplicitRights); err != nil {
			return fmt.Errorf("make the rights of analysts and hospitals explicit: %w", err)
		}
	}
	return protectSubjects(ctx, store)
}

// markEarlierTotals has reports name the tables of totals that release 0.6 has stored. It did not notice a cell that
// stems from one patient, such as the note beside a maximum.
func markEarlierTotals(ctx context.Context, cat access.Catalog) error {
	for _, t := range cat.Snapshot().Tables() {
		if !t.HasTotals || t.Unknown || catalog.IsComputed(t) {
			continue
		}
		put := &catalog.PutTable{Table: *t, Expect: t.Version, At: time.Now().UnixMicro()}
		put.Table.Unknown = true
		_, err := cat.Propose(ctx, put)
		if isOvertaken(err) {
			return markEarlierTotals(ctx, cat)
		}
		if err != nil {
			return fmt.Errorf("mark the totals of table %s: %w", t.Name, err)
		}
	}
	return nil
}

// isOvertaken reports whether another node, which runs the upgrade too, has changed a table first.
func isOvertaken(err error) bool {
	e := errs.As(err)
	return e != nil && e.Code == errcode.TableChanged
}

func endImplicitRights(e *access.Edit) error {
	snap, policy := e.Snapshot(), e.Actor().Policy()
	if !policy.HasImplicitRights() { // another node came first
		return nil
	}

	var c access.Closing
	for _, t := range snap.Tables() {
		f := factsOf(snap, policy, t)
		// A materialized view is private from the moment that one of its tables is protected.
		isPrivateView := t.Summary && !f.ShowsPatients && summary.WithPrivacy(snap, policy, t).Private
		switch {
		case !policy.WouldHoldImplicitly(access.Analyst, access.Select, t) || isPrivateView:
		case f.Closes():
			c.FromAnalysts = append(c.FromAnalysts, t.ID)
		default:
			e.GrantAsRole(access.Analyst, access.Select, t)
		}

		if policy.WouldHoldImplicitly(access.Hospital, access.Select, t) && (f.HasDeliveries || f.TakesFiles()) {
			e.GrantAsRole(access.Hospital, access.Select, t)
		}
		switch {
		case !policy.WouldHoldImplicitly(access.Hospital, access.Load, t):
		case f.TakesFiles():
			e.GrantAsRole(access.Hospital, access.Load, t)
		case f.HasDeliveries:
			c.FromHospitals = append(c.FromHospitals, t.ID)
		}

		switch {
		case !f.Closes():
			c.Published = append(c.Published, t.ID)
		case settings.IsPublished(snap, t) && !settings.IsDisclosed(snap, t):
			c.FromEngines = append(c.FromEngines, t.ID)
		}
	}
	e.EndImplicitRights(c)
	return nil
}

func protectSubjects(ctx context.Context, store *access.Store) error {
	for _, listed := range store.Catalog().Snapshot().Tables() {
		// Reaching the copies of an earlier table may have given this one a new version.
		t, exists := store.Catalog().Snapshot().TableByID(listed.ID)
		if !exists || !t.LacksProtection() || store.Policy().StudyOf(t.Database) != nil {
			continue
		}
		if CheckListName(store.Catalog().Snapshot()) != nil {
			return nil //nolint:nilerr // the tables stay closed, and SET PROTECTED says what to rename
		}

		put := &catalog.PutTable{Table: *t, Expect: t.Version, At: time.Now().UnixMicro()}
		put.Table.SetProtected(true)
		if err := Prepare(ctx, store); err != nil {
			return err
		}
		if _, err := ReachCopies(ctx, store, t); err != nil {
			return err
		}
		_, err := store.Catalog().Propose(ctx, put)
		if isOvertaken(err) {
			return protectSubjects(ctx, store)
		}
		if err != nil {
			return fmt.Errorf("protect table %s: %w", t.Name, err)
		}
	}
	return nil
}
