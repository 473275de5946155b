package lifecycle

import (
	"cmp"
	"fmt"
	"reflect"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// AfterRestore returns the rule for a table of a backup, given its newest rule. That was confirmed for other rows, so a
// retention that could retire restored ones waits to be set again. What has been retired follows the backup.
func AfterRestore(backup *catalog.Snapshot, table uint32, newest Rule, now time.Time) Rule {
	r, _ := Of(backup, table) // a damaged rule has confirmed nothing, so the newest retention waits
	if reflect.DeepEqual(r.Limits, newest.Limits) && reflect.DeepEqual(r.Unconfirmed, newest.Unconfirmed) {
		return r
	}

	keep := cmp.Or(newest.KeepPeriods, newest.Unconfirmed)
	keepsAsMuch := keep == nil || r.KeepPeriods != nil && r.Unit == newest.Unit && *keep >= *r.KeepPeriods
	r.Limits, r.Since = newest.Limits, newest.Since
	if keepsAsMuch || len(livePeriods(backup, table)) == 0 {
		r.KeepPeriods, r.Unconfirmed = keep, nil
		r.Keep(r.Horizons(backup, table, now).Kept, backup.Index())
	} else {
		r.KeepPeriods, r.Unconfirmed = nil, keep
	}
	return r
}

// ConfirmFlags returns the flags of assay table lifecycle that confirm the report's retention.
func (r *Report) ConfirmFlags() string {
	flags := fmt.Sprintf("--keep-periods %d", *r.KeepPeriods)
	if r.Confirm != "" {
		flags += " --confirm " + r.Confirm
	}
	return flags
}

// UnconfirmedIn names the tables whose retention waits since a restore.
func UnconfirmedIn(snap *catalog.Snapshot) (names []string) {
	for _, t := range snap.Tables() {
		if r, err := Of(snap, t.ID); err == nil && r.Unconfirmed != nil {
			names = append(names, t.Name)
		}
	}
	return names
}
