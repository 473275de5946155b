package ingest_test

import (
	"os"
	"testing"
)

func TestHealingKeepsTheZoneOfTheLostDelivery(t *testing.T) {
	const january, slot = "k,v\na,2025-01-09 10:00\n", "source=A&period=2025-01"
	for _, declared := range []bool{false, true} {
		r := newRig(t, 0)
		if declared {
			r.create("t", []string{"k VARCHAR", "v TIMESTAMP"}, nil, nil)
		}
		lost := r.mustSend("t", january, slot)
		r.mustSend("t", "k,v\nb,2025-02-09 10:00\n", "source=A&period=2025-02&tz=Asia/Tokyo")
		for s := range r.log.Snapshot().SegmentsOf(lost.DeliveryID) {
			must(0, os.Remove(r.store.SegmentPath(s)))
		}

		wantMention(t, r.mustSend("t", january, slot).Warnings, "restores them")
		r.mustSend("t", "k,v\nc,2025-03-09 10:00\n", "source=A&period=2025-03")
		wantMention(t, r.rows("t"), "2025-01-09T10:00:00Z")
		wantMention(t, r.rows("t"), "2025-03-09T01:00:00Z")
	}
}
