package accounts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/schema"
)

// SubjectWarnings says what a table's new subject means for the rules that it has.
func SubjectWarnings(
	snap *catalog.Snapshot, policy *access.Policy, t *schema.Table, was schema.Subject,
) []sqlparse.Warning {
	c := &Change{Snapshot: snap}
	for _, m := range policy.SubjectMasks(t) {
		c.warnOfMerge(t, m)
		if m.Keyed && t.Subject.PerSource != was.PerSource {
			c.warn("pseudonyms-change", fmt.Sprintf("the pseudonyms of %s follow the subject, so they change now; "+
				"earlier copies keep the old ones", m.Masking))
		}
	}
	for _, p := range policy.RowPolicies() {
		if strings.EqualFold(p.Table.Name, t.Name) {
			c.warnOfDoubt(t, p)
		}
	}
	return slices.Compact(c.Warnings)
}

// warnOfMergedPeople follows the creation of a mask.
func (c *Change) warnOfMergedPeople(made *access.Mask) step {
	return func(e *access.Edit) error {
		if t, ok := c.Snapshot.Table(made.Table.Name); ok {
			for _, m := range e.Policy().SubjectMasks(t) {
				if m.Name == made.Name && strings.EqualFold(m.Column.Name, made.Column.Name) {
					c.warnOfMerge(t, m)
				}
			}
		}
		return nil
	}
}

func (c *Change) warnOfMerge(t *schema.Table, m *access.Mask) {
	if m.MergesPeople(t) {
		c.warn("pseudonyms-merge", fmt.Sprintf("%s gives one pseudonym to the patients who have one number at "+
			"different sources of %s; to tell them apart, use HASH('new label') PER SOURCE", m.Masking, t.Name))
	}
}

func (c *Change) warnOfDoubt(t *schema.Table, p *access.RowPolicy) {
	text, err := sqlparse.WithAttributes(p.Using, nil)
	if p.Using == "" || err != nil {
		return
	}
	conditions := &bind.Conditions{Table: t, Today: c.Snapshot, Erased: new(erasure.Cache)}
	if _, err := conditions.Add(text); err == nil && conditions.Doubt != "" {
		c.warn(bind.DoubtCode, conditions.Doubt)
	}
}
