package backup

import (
	"cmp"
	"slices"
	"time"
)

// clockSlack is how far the clocks of two nodes may differ.
const clockSlack = 5 * time.Minute

// isPostdated reports whether a backup was made while a clock was ahead.
func (b *Backup) isPostdated() bool { return time.Until(b.Made) > clockSlack }

func compareStates(x, y *manifest) int {
	return cmp.Or(cmp.Compare(x.Epoch, y.Epoch), cmp.Compare(x.CatalogIndex, y.CatalogIndex))
}

// sortNewestFirst orders backups by time, and those of one second by their state. A postdated one counts as older than
// the first that has the same or a later state, or it would stay the latest and never expire.
func sortNewestFirst(all []*manifest) {
	made := map[*manifest]time.Time{}
	for _, m := range all {
		if made[m] = m.Made; !m.isPostdated() {
			continue
		}
		for _, other := range all {
			if !other.isPostdated() && compareStates(other, m) >= 0 && other.Made.Before(made[m]) {
				made[m] = other.Made.Add(-time.Nanosecond)
			}
		}
	}
	slices.SortStableFunc(all, func(x, y *manifest) int {
		return cmp.Or(made[y].Compare(made[x]), compareStates(y, x))
	})
}
