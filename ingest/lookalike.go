package ingest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
)

// protectNew gives a table that a load creates the protection of its template and of its name. A load writes no rules,
// so where the table would need some, it becomes private.
func (ld *load) protectNew(snap *catalog.Snapshot, t *infer.Target) error {
	policy := ld.sender.Policy()
	in, err := protection.Inherit(snap, policy, t.Table, t.Table.Name)
	if err != nil {
		return err
	}
	if in.Warning != "" {
		t.Warnings = append(t.Warnings, in.Warning)
	}
	if model, ok := snap.Table(ld.req.Template); ok && ld.sender.SeesTable(model) {
		t.Table.SetProtected(t.Table.Protected || model.Protected)
		if policy.HasRulesOn(model) || model.Private {
			in.RulesOf = model
		}
	}

	switch {
	case in.RulesOf != nil && ld.sender.SeesTable(in.RulesOf):
		ld.makePrivate(t, "it has the columns of the protected table "+in.RulesOf.Name)
	case in.RulesOf != nil:
		ld.makePrivate(t, "it has the columns of a protected table")
	case !t.Table.Protected:
		ld.protectLookalike(snap, t)
	}

	// Whatever its headings are, a hospital's file has patients' numbers.
	isOpen := !t.Table.Protected && !t.Table.Private
	protectsPatients := func(other *schema.Table) bool { return other.Protected && !other.OptOutList }
	if isOpen && ld.req.Source != "" && slices.ContainsFunc(snap.Tables(), protectsPatients) {
		ld.makePrivate(t, "it comes from a hospital's file, and patients are protected here")
	}
	return nil
}

// protectLookalike makes a new table private if it has the columns of a protected one. The sender has probably mistyped
// the name, and masks and policies would not apply to these rows.
func (ld *load) protectLookalike(snap *catalog.Snapshot, t *infer.Target) {
	var original string
	for _, other := range snap.Tables() {
		if !ld.sender.Policy().Protects(other) || other.OptOutList || ld.sender.HidesDatabaseOf(other.Name) ||
			!ld.resembles(snap, t.Table, other) {
			continue
		}
		original = "a protected table"
		if ld.sender.SeesTable(other) {
			original = "the protected table " + other.Name
			break
		}
	}
	if original != "" {
		ld.makePrivate(t, "it has the columns of "+original)
	}
}

func (ld *load) makePrivate(t *infer.Target, reason string) {
	t.Table.Private, t.Table.Owner = true, ld.sender.Principal().UserID
	t.Warnings = append(t.Warnings, fmt.Sprintf("the new table %s is private, because %s; "+
		"drop it if the name is mistyped, or have an administrator share it with GRANT SELECT ON %[1]s TO name",
		t.Table.Name, reason))
}

// resembles reports whether two tables share several column names, and two thirds of those of each. The new table may
// have the names that the source's mapping, or any source's remembered columns, translate for the other one.
func (ld *load) resembles(snap *catalog.Snapshot, created, other *schema.Table) bool {
	theirs := baseNames(other, nil)
	matches := func(ours map[string]bool) bool {
		shared := 0
		for name := range ours {
			if theirs[name] {
				shared++
			}
		}
		return shared > 1 && 3*shared >= 2*max(len(ours), len(theirs))
	}

	mapping, err := profile.MappingFor(snap, other, ld.req.Source)
	if err != nil { // a damaged mapping could translate any names, but must not fail the loads of other tables
		return true
	}
	for _, doc := range snap.Documents(profile.RememberedKind, other.ID) {
		headers, err := profile.DecodeRemembered(doc.Body)
		translates := func(h profile.Remembered) bool { return matches(baseNames(created, h.Columns)) }
		if err != nil || slices.ContainsFunc(headers, translates) {
			return true
		}
	}
	return matches(baseNames(created, nil)) || mapping != nil && matches(baseNames(created, mapping.Columns))
}

// baseNames returns a table's column names after renaming, in lower case and without companions.
func baseNames(t *schema.Table, rename profile.ColumnMap) map[string]bool {
	renamed := profile.ColumnMap{}
	for from, to := range rename {
		renamed[strings.ToLower(from)] = to
	}

	names := map[string]bool{}
	for _, c := range t.WithoutCarried().Columns {
		base, _ := schema.SplitCompanionName(c.Name)
		name := strings.ToLower(cmp.Or(base, c.Name))
		if to, mapped := renamed[name]; !mapped {
			names[name] = true
		} else if to != nil {
			for _, column := range t.FilledColumns(*to) {
				names[strings.ToLower(column)] = true
			}
		}
	}
	return names
}
