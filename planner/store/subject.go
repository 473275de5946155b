package store

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// An erasure must reach the copies of a person's rows. So a table that receives identifiers inherits the subject, and
// one that receives something which cannot be followed is marked, for the erasure's report.

// Tracer returns one that follows identifiers through the statement's plans.
func (p *Path) Tracer() *lineage.Tracer {
	policy := p.policy()
	return &lineage.Tracer{
		Label: func(key string) (string, bool) {
			for _, m := range policy.Masks() {
				if m.Method == access.MaskHash && policy.HashKey(m.Label) == key {
					return m.Label, true
				}
			}
			return "", false
		},
		Opaque: func(v *logical.Values) bool {
			if v.Source == system.Rejects { // it has whole lines
				return slices.ContainsFunc(p.Snap.Tables(), (*schema.Table).HasSubject)
			}
			return v.Source == "" && p.Reads().PersonalRecursion
		},
		Current: func(t *schema.Table) *schema.Table {
			today, _ := p.Guard.Today().LastDefinition(t.ID)
			return today
		},
	}
}

// InheritSubject updates the traits of a table, whose columns must have IDs, for the rows of a plan in its layout.
func (p *Path) InheritSubject(into *schema.Table, tree logical.Node) lineage.Gaps {
	tracer := p.Tracer()
	return tracer.Inherit(into, tracer.Trace(tree))
}

// WarnOfErasureGaps says what an erasure will not be able to do with the copy.
func (p *Path) WarnOfErasureGaps(into *schema.Table, gaps lineage.Gaps) {
	if gaps.Untraced != "" {
		p.Warn("untraced-copy", fmt.Sprintf("an erasure cannot follow these rows into %s, "+
			"and will report the table as beyond reach: %s", into.Name, gaps.Untraced))
	}
	if gaps.NoSource {
		p.Warn("subject-without-source", fmt.Sprintf("an erasure cannot tell whose rows "+
			"these are, because identifiers differ by source and %s does not record it; copy _source too, into a new "+
			"table or the column of PER SOURCE (column)", into.Name))
	}
}

// TraceAssignments marks a table in which UPDATE moves identifiers out of an erasure's sight. values has a column for
// each of the assigned ones. An administrator may correct the subject column, as with TRIM.
func (p *Path) TraceAssignments(t *schema.Table, values logical.Node, assigned []*schema.Column) lineage.Gaps {
	administrator := p.Guard.Rights().Can(access.Administer) == nil
	for i, c := range p.Tracer().Trace(values)[:len(assigned)] {
		switch subject := t.Identifies(assigned[i].ID); {
		case subject && c.Kind == lineage.Identifier:
			t.Subject = t.Subject.WithHashLabels(c.Labels...)
		case c.Identifies() && (!subject || !administrator) && !t.Untraced:
			t.Untraced = true
			return lineage.Gaps{Untraced: fmt.Sprintf("column %q is computed from identifiers", assigned[i].Name)}
		}
	}
	return lineage.Gaps{}
}
