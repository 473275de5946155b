package protection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// Closed says who loses a table by the upgrade.
type Closed struct {
	Table                        *schema.Table
	Analysts, Hospitals, Engines bool

	Awaited *schema.Table // the input of a materialized view that awaits its subject, or nil
}

// ClosedByUpgrade lists the tables that the upgrade has closed, and about which nobody has decided since.
func ClosedByUpgrade(snap *catalog.Snapshot, policy *access.Policy) (all []Closed) {
	closing, _ := access.ClosingOf(snap)
	ids := slices.Concat(closing.FromAnalysts, closing.FromHospitals, closing.FromEngines)
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		t, exists := snap.TableByID(id)
		if !exists || t.Database != "" { // operators do not know the tables of other databases
			continue
		}

		// A decision about the analysts also ends the reminder of the publication.
		awaitsReaders := !policy.IsDecidedFor(access.Analyst, access.Select, t)
		awaitsSenders := !policy.IsDecidedFor(access.Hospital, access.Load, t)
		c := Closed{
			Table:     t,
			Awaited:   summary.AwaitedInput(snap, t),
			Analysts:  awaitsReaders && slices.Contains(closing.FromAnalysts, id),
			Hospitals: awaitsSenders && slices.Contains(closing.FromHospitals, id),
			Engines:   awaitsReaders && slices.Contains(closing.FromEngines, id) && !settings.IsPublished(snap, t),
		}
		if c.Analysts || c.Hospitals || c.Engines {
			all = append(all, c)
		}
	}
	return all
}

// Losers names those who lose the table.
func (c Closed) Losers() string {
	var losers []string
	if c.Analysts {
		losers = append(losers, "analysts")
	}
	if c.Hospitals {
		losers = append(losers, "hospitals' files")
	}
	if c.Engines {
		losers = append(losers, "other engines")
	}
	return strings.Join(losers, " and ")
}

// Remedy returns the commands that reopen the table, and the one that leaves it closed for good.
func (c Closed) Remedy() string {
	t, name := c.Table, access.HintName(c.Table)
	var steps []string
	awaits := access.AwaitsSubject(t)
	if awaits && (c.Analysts || c.Engines) {
		steps = append(steps, access.SubjectStatement(t))
	}
	if c.Awaited != nil {
		steps = append(steps, access.SubjectStatement(c.Awaited), summary.RefreshStatement(t))
	}
	if c.Analysts {
		steps = append(steps, "GRANT SELECT ON "+name+" TO analyst")
	}
	if c.Hospitals {
		steps = append(steps, "GRANT LOAD ON "+name+" TO hospital")
	}
	switch {
	case !c.Engines, c.Awaited != nil: // other engines get no copy of a protected table
	case t.Protected || awaits && !t.IsAttached():
		steps = append(steps, "assay table publish --in-clear "+t.Name+" (which gives out its identifiers)")
	default:
		steps = append(steps, "assay table publish "+t.Name)
	}

	leave := "REVOKE SELECT ON " + name + " FROM analyst"
	if !c.Analysts && !c.Engines {
		leave = "REVOKE LOAD ON " + name + " FROM hospital"
	}
	remedy := fmt.Sprintf("to reopen it, run %s; to leave it closed, run %s", strings.Join(steps, ", then "), leave)
	if awaits && !t.HasSubject() && !t.IsAttached() {
		remedy += "; if it is not about patients, begin with ALTER TABLE " + name + " SET SUBJECT NONE instead"
	}
	return remedy
}
