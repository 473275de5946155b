package slots

import (
	"fmt"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
)

// CheckOverlap warns if the source has rows in a period of another length that shares days with the slot's, as
// 2025-01-01 and 2025-Q1 do with 2025-01. Neither replaces the other.
func CheckOverlap(snap *catalog.Snapshot, table uint32, slot catalog.Slot) (warning string) {
	period, ok := calendar.Parse(slot.Period)
	if !ok {
		return ""
	}

	for _, unit := range []calendar.Unit{calendar.Year, calendar.Quarter, calendar.Month, calendar.Week, calendar.Day} {
		if unit == period.Unit() {
			continue
		}
		for p := calendar.Containing(period.First(), unit); p.First().Before(period.End()); p = p.Add(1) {
			for _, d := range snap.Slot(table, slot.Source, p.String()) {
				if d.Rows > 0 {
					return fmt.Sprintf("period %s overlaps this source's period %s (delivery %s) and does not "+
						"replace it; rows that are in both count twice until one is reverted", period, p, d.ID)
				}
			}
		}
	}
	return ""
}
