package protection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// SimilarPeriod is the period of the entries that the platform's opt-out list has only because they are spelled like an
// entry that matches nobody. They stay until a steward decides.
const SimilarPeriod = "similar"

// ListUse says what a table does as a list of people.
type ListUse struct {
	access.ListEffect // over all its uses

	Identifier uint32   // the column of its entries; 0 if that is not known
	Source     uint32   // the column of their sources, which may be virtual; 0 if they have none
	Needed     []string // all columns that decide

	Targets []Target
}

// Target is a table whose people a list names.
type Target struct {
	Table      *schema.Table
	Identifier uint32
}

// UseOf reports false for a table that is no list of the platform, of a row policy or of a release. If classify is nil,
// each use in a policy counts as both hiding and admitting.
func UseOf(
	snap *catalog.Snapshot, policy *access.Policy, classify access.ListClassifier, list *schema.Table,
) (use ListUse, isList bool) {
	return useUnder(snap, policy.RowPolicies(), classify, list)
}

// UseIn returns what one policy, which need not be stored yet, does with a list. Its Targets have only that policy's
// table.
func UseIn(snap *catalog.Snapshot, rule *access.RowPolicy, classify access.ListClassifier, list *schema.Table) ListUse {
	use, _ := useUnder(snap, []*access.RowPolicy{rule}, classify, list)
	use.Targets = slices.DeleteFunc(use.Targets, func(t Target) bool { return t.Table.ID != rule.Table.ID })
	return use
}

func useUnder(
	snap *catalog.Snapshot, rules []*access.RowPolicy, classify access.ListClassifier, list *schema.Table,
) (use ListUse, isList bool) {
	if !list.OnlyCarries() { // no policy can read that
		use.Identifier = list.Subject.Column
		if list.Subject.PerSource {
			use.Source = list.Subject.SourceID()
		}
	}
	if list.OptOutList {
		use.Identifier, use.Source = columnID(list, schema.OptOutIdentifier), columnID(list, schema.OptOutSource)
		use.Hides, isList = true, true
		use.addTargets(snap, func(t *schema.Table) bool { return t.Protected && !isPrivateCopy(t) })
	}

	for _, rule := range rules {
		if rule.ReadsList(list.ID) {
			use.addPolicy(snap, rule, classify, list)
			isList = true
		}
	}
	if use.addReleases(snap, list) {
		isList = true
	}
	if use.Identifier == 0 && len(list.Columns) == 1 {
		use.Identifier = list.Columns[0].ID
	}
	for _, name := range use.Needed {
		use.Identifier = cmp.Or(use.Identifier, columnID(list, name))
	}
	return use, isList
}

func (u *ListUse) addPolicy(
	snap *catalog.Snapshot, rule *access.RowPolicy, classify access.ListClassifier, list *schema.Table,
) {
	var read []string
	for _, r := range rule.Lists() {
		if r.Table.ID == list.ID {
			effect := access.ListEffect{Hides: true, Admits: true}
			if classify != nil {
				effect = classify(rule, r)
			}
			u.Hides = u.Hides || effect.Hides
			u.Admits = u.Admits || effect.Admits
			read = append(read, r.Columns...)
		}
	}
	u.Needed = append(u.Needed, read...)
	t, ok := snap.Table(rule.Table.Name)
	if !ok {
		return
	}

	compared := comparedColumn(t, rule.Reads[0].Columns, read)
	if len(read) == 1 {
		u.Identifier = cmp.Or(u.Identifier, columnID(list, read[0]))
	}
	u.Identifier = cmp.Or(u.Identifier, columnID(list, compared))

	// In (_source, patient) IN (SELECT hospital, patient FROM list), the other column has the sources.
	other := slices.IndexFunc(read, func(name string) bool { return !strings.EqualFold(name, compared) })
	if len(read) == 2 && other >= 0 && slices.Contains(rule.Reads[0].Columns, schema.VirtualSource) {
		u.Source = cmp.Or(u.Source, columnID(list, read[other]))
	}
	if target := (Target{t, columnID(t, compared)}); target.Identifier != 0 && !slices.Contains(u.Targets, target) {
		u.Targets = append(u.Targets, target)
	}
}

// comparedColumn chooses, among the columns that a policy reads of its table, the one that it looks up in a list.
func comparedColumn(t *schema.Table, own, listed []string) string {
	isSubject := func(name string) bool { return t.HasSubject() && columnID(t, name) == t.Subject.Column }
	isListed := func(name string) bool { return slices.Contains(listed, name) }
	for _, fits := range []func(string) bool{
		func(name string) bool { return isSubject(name) && isListed(name) }, isListed, isSubject,
		func(string) bool { return len(own) == 1 },
	} {
		if at := slices.IndexFunc(own, fits); at >= 0 {
			return own[at]
		}
	}
	return ""
}

func (u *ListUse) addReleases(snap *catalog.Snapshot, list *schema.Table) (obeyed bool) {
	for _, t := range snap.Tables() {
		if !t.Release {
			continue
		}
		release, _ := summary.LoadRelease(snap, t) // one that cannot be read counts nothing more
		for _, l := range release.Lists {
			if l.ID == list.ID {
				u.Hides, obeyed = u.Hides || !l.Only, true
				u.Admits = u.Admits || l.Only
			}
		}
	}
	if obeyed {
		u.addTargets(snap, func(t *schema.Table) bool { return t.ID != list.ID && !t.Reference && !t.Private })
	}
	return obeyed
}

func (u *ListUse) addTargets(snap *catalog.Snapshot, wanted func(*schema.Table) bool) {
	for _, t := range snap.Tables() {
		if target := (Target{t, t.Subject.Column}); t.HasSubject() && wanted(t) && !slices.Contains(u.Targets, target) {
			u.Targets = append(u.Targets, target)
		}
	}
}

func columnID(t *schema.Table, name string) uint32 {
	if at := t.Column(name); at >= 0 {
		return t.Columns[at].ID
	}
	return 0
}
