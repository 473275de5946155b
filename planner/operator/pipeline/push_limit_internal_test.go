package pipeline

import (
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
)

func TestLimitReachesOnlyScansThatStream(t *testing.T) {
	probe, build, grouped := &fragment.Scan{}, &fragment.Scan{}, &fragment.Scan{}
	p := newPushdown(operator.Debug{})
	p.pushLimit(&fragment.Project{Input: &fragment.HashJoin{Probe: probe, Build: build}})
	p.pushLimit(&fragment.Aggregate{Input: grouped})
	got := [3]bool{p.hintsFor(probe).Limited, p.hintsFor(build).Limited, p.hintsFor(grouped).Limited}
	if got != [3]bool{true, false, false} {
		t.Errorf("the probe side, the build side and the grouped scan are limited: %v", got)
	}
}
