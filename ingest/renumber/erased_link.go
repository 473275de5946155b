package renumber

import (
	"context"
	"slices"
)

// An erasure removes the middle of a chain of UPDATEs. If a result has passed from P1 to P2 and on to P3, and P2 is
// erased, one UPDATE seems to drop a row of P1 and a later one to add a row of P3. Their equal cells still link them.

// unpairedRows holds the rows of one file that an UPDATE seems to have added, by their content.
type unpairedRows map[uint64][]row

// bridge returns the groups of an UPDATE, and those that link it to later ones. Call it for the latest UPDATE first.
func (u unpairedRows) bridge(
	ctx context.Context, f *Finder, c comparison, others map[Patient]bool, groups []group,
) ([]group, error) {
	linked, err := u.pair(ctx, f, c)
	if err != nil {
		return nil, err
	}
	followed := func(p Patient) bool { return others[p] || f.Wanted(p) }
	return slices.Concat(groups, linked), u.add(ctx, f, c, followed, groups)
}

// add collects the rows of the followed patients that are new on the later side, and in none of the groups.
func (u unpairedRows) add(
	ctx context.Context, f *Finder, c comparison, followed func(Patient) bool, groups []group,
) error {
	grouped := map[version]bool{}
	for _, g := range groups {
		for _, r := range g.after {
			grouped[contentOf(r)] = true
		}
	}
	changed, _, err := f.changedRows(ctx, c, followed, func(r row) bool { return !grouped[contentOf(r)] }, -1)
	hasOtherChanges := map[Patient]bool{}
	for _, r := range changed.before {
		hasOtherChanges[r.Patient] = true
	}
	for _, r := range changed.after {
		if !hasOtherChanges[r.Patient] {
			u[r.content] = append(u[r.content], r)
		}
	}
	return err
}

// pair returns a group for each collected content that an earlier UPDATE seems to have dropped, and forgets it.
func (u unpairedRows) pair(ctx context.Context, f *Finder, c comparison) (groups []group, _ error) {
	if len(u) == 0 {
		return nil, nil
	}
	changed, _, err := f.changedRows(ctx, c, nil, func(r row) bool { return u[r.content] != nil }, -1)
	byContent := func(r row) uint64 { return r.content }
	for _, g := range split(changed, byContent, byContent) {
		if len(g.after) == 0 {
			content := g.before[0].content
			groups = append(groups, group{before: g.before, after: u[content]})
			delete(u, content)
		}
	}
	return groups, err
}
