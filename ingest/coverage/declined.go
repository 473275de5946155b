package coverage

import (
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// WithdrawnPrefix begins the reason of a held delivery that its own side has taken back.
const WithdrawnPrefix = "withdrawn by "

// declineNoticeTime is how long a decline is pointed out if no other file follows, as none needs to.
const declineNoticeTime = 30 * 24 * time.Hour

// RecentlyDeclined returns those of a table's held deliveries that were declined, and for which no other file has come
// since. A mere addition does not make up for a month's main file.
func RecentlyDeclined(snap *catalog.Snapshot, all []*catalog.Held, now time.Time) (declined []*catalog.Held) {
	for _, h := range all {
		isDeclined := h.Rejected && !h.IsOutdated() && !strings.HasPrefix(h.Reason, WithdrawnPrefix)
		if !isDeclined || now.Sub(time.UnixMicro(h.At)) > declineNoticeTime {
			continue
		}

		d := &h.Delivery
		follows := func(later *catalog.Delivery) bool {
			makesUp := !later.Append || !h.Replace || later.SHA256 == d.SHA256
			return later.Slot() == d.Slot() && later.LoadedAt > d.LoadedAt && makesUp
		}
		heldFollows := func(other *catalog.Held) bool { return follows(&other.Delivery) }
		live := snap.Slot(d.Table, d.Source, d.Period)
		if !slices.ContainsFunc(live, follows) && !slices.ContainsFunc(all, heldFollows) {
			declined = append(declined, h)
		}
	}
	return declined
}
