package logstore

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// deletions records each deleted range.
type deletions struct {
	*raft.InmemStore
	ranges [][2]uint64
}

func (d *deletions) DeleteRange(first, last uint64) error {
	d.ranges = append(d.ranges, [2]uint64{first, last})
	return d.InmemStore.DeleteRange(first, last)
}

func TestPrefixIsDeletedInSteps(t *testing.T) {
	inner := &deletions{InmemStore: raft.NewInmemStore()}
	var trimmed uint64
	s := NewTimeoutStore(inner, time.Minute, func(_, last uint64) { trimmed = last })
	var logs []*raft.Log
	for i := range uint64(5 * trimStep) {
		logs = append(logs, &raft.Log{Index: i + 1})
	}

	if err := s.StoreLogs(logs); err != nil {
		t.Fatal(err)
	}

	const last = 3*trimStep + 7
	if err := s.DeleteRange(1, last); err != nil {
		t.Fatal(err)
	}
	if first, err := s.FirstIndex(); err != nil || first != last+1 || trimmed != last {
		t.Fatalf("the log begins at %d, trimmed up to %d: %v", first, trimmed, err)
	}

	next := uint64(1)
	for _, r := range inner.ranges {
		if r[0] != next || r[1]-r[0] >= trimStep {
			t.Fatalf("deleted at once: %v", inner.ranges)
		}
		next = r[1] + 1
	}

	inner.ranges = nil
	if err := s.DeleteRange(last+1, 5*trimStep); err != nil || len(inner.ranges) != 1 {
		t.Fatalf("the whole log was deleted in %d steps: %v", len(inner.ranges), err)
	}
}
