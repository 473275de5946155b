package consensus

import "testing"

func TestDowngradeGuardSurvivesRestarts(t *testing.T) {
	conf := Config{Dir: t.TempDir(), NodeID: "n1"}
	for start := range 2 {
		l, err := Open(conf)
		if err == nil && start == 0 {
			err = l.ForbidDowngrade()
		}
		if err != nil {
			t.Fatal(err)
		}

		if owner, err := l.disk.Get(nodeKey); err != nil || string(owner) == conf.NodeID {
			t.Errorf("start %d: an older release would accept the owner %q: %v", start, owner, err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
