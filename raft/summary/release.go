package summary

import (
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Release is the state of a table of protected counts. The catalog stores it like that of a materialized view, but
// nothing ever refreshes it: the difference between two versions could be one patient.
type Release struct {
	Definition
	Rule     string `json:"rule"`
	Lists    []List `json:"lists,omitempty"`
	ByPeriod bool   `json:"by_period,omitempty"`

	// Periods lists those that were counted, in order, even if all their cells were hidden: counting one again would
	// draw new noise. A release that is not by period has the one period "".
	Periods []string `json:"periods,omitempty"`
}

// UnknownPeriods stands among the Periods of a release that a backup has brought back after it was dropped. Nobody
// knows which periods it released in between, so no further one may be added.
const UnknownPeriods = "(unknown since a restore)"

// List is a table of people that a release obeys. A new table that takes its name is not that list.
type List struct {
	ID   uint32 `json:"id"`
	Name string `json:"name"`
	Only bool   `json:"only,omitempty"` // it holds those who may be counted, not those who opted out
}

// LoadRelease returns the state of a release, with the names that its lists have now.
func LoadRelease(snap *catalog.Snapshot, t *schema.Table) (r Release, _ error) {
	doc, _ := snap.Document(catalog.SummaryKind, t.ID, "")
	if err := access.DecodeRecord(doc.Body, &r); err != nil {
		return r, errs.New(errs.Corrupt, "corrupt-definition", "the definition of %q cannot be read: %w", t.Name, err)
	}
	for i, list := range r.Lists {
		if now, ok := snap.TableByID(list.ID); ok {
			r.Lists[i].Name = now.Name
		}
	}
	return r, nil
}

// Body is the inverse of LoadRelease.
func (r Release) Body() string { return string(marshal(r)) }

// ListNames returns the names of the lists of one kind.
func (r Release) ListNames(only bool) (names []string) {
	for _, list := range r.Lists {
		if list.Only == only {
			names = append(names, list.Name)
		}
	}
	return names
}
