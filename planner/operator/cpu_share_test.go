package operator

import (
	"testing"
	"time"

	"github.com/assaydb/assay/storage/priority"
)

func TestFragmentsShareTheCPUTimeOfTheProcess(t *testing.T) {
	began := readProcessClocks()
	began.at, began.cpu = began.at.Add(-time.Hour), began.cpu-time.Hour
	small, large := &Runtime{began: began}, &Runtime{began: began}
	var ofSmall, ofLarge Counters
	ofSmall.CountTime(time.Now().Add(-3 * time.Hour))
	small.storeWait.Add(int64(2 * time.Hour))
	small.discountStoreWait()
	small.discountStoreWait()
	ofLarge.CountTime(time.Now().Add(-3 * time.Hour))

	for quarters, fragment := range map[int]*fragmentStream{
		1: {rt: small, root: &Pipe{Stats: &ofSmall}}, 3: {rt: large, root: &Pipe{Stats: &ofLarge}},
	} {
		fragment.rt.Grant = NewGrant(1)
		s := fragment.Stats()
		got, want := s.Elapsed-s.StoreWait-s.Stalled, (priority.ProcessCPU()-began.cpu)*time.Duration(quarters)/4
		if (got - want).Abs() > time.Minute {
			t.Errorf("a fragment has %v of CPU time, want %v", got, want)
		}
	}
}
