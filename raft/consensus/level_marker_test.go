package consensus

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
)

// The texts are pinned: each earlier release opens a directory only if it recognizes the owner.
func TestDirectoryIsMarkedWithItsLevel(t *testing.T) {
	conf := Config{Dir: t.TempDir(), NodeID: "n1"}
	const raised = "n1 (upgraded to format level 3: only a newer release can open this directory)"
	record := &catalog.WriteRecords{Put: []catalog.Record{{Kind: catalog.AuditKind, Name: "n", Body: "b"}}}
	for start, step := range []struct {
		command catalog.Command
		owner   string
	}{
		{&catalog.SetReplicas{N: 3}, "n1"},
		{record, "n1 (upgraded: only a newer release can open this directory)"},
		{catalog.RaiseLevel(catalog.LevelFailClosed), raised},
		{record, raised},
	} {
		l, err := Open(conf)
		if err != nil {
			t.Fatal(err)
		}
		if err = l.Ready(t.Context()); err == nil {
			_, err = l.Propose(t.Context(), step.command)
		}
		if owner, _ := l.disk.Get(nodeKey); err != nil || string(owner) != step.owner {
			t.Errorf("start %d: the owner is %q, want %q: %v", start, owner, step.owner, err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestRestoredDirectoryIsMarked(t *testing.T) {
	conf, m := Config{Dir: t.TempDir(), NodeID: "n1"}, catalog.New()
	if _, err := m.Apply(catalog.Encode(catalog.RaiseLevel(catalog.MaxLevel))); err != nil {
		t.Fatal(err)
	}
	if err := Seed(conf.Dir, m); err != nil {
		t.Fatal(err)
	}
	l, err := Open(conf)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, level, err := readOwner(l.disk, conf.Dir); level != catalog.MaxLevel {
		t.Errorf("level %d: %v", level, err)
	}
}

func TestDirectoryOfALaterReleaseIsRefused(t *testing.T) {
	conf := Config{Dir: t.TempDir(), NodeID: "n1"}
	l, err := Open(conf)
	if err == nil {
		err = errors.Join(MarkLevel(l, catalog.MaxLevel+1), l.Close())
	}
	if err != nil {
		t.Fatal(err)
	}

	if _, err := Open(conf); !catalog.NeedsUpgrade(err) {
		t.Errorf("open: %v", err)
	}
	if _, err := ReadOffline(conf.Dir, slog.New(slog.DiscardHandler)); !catalog.NeedsUpgrade(err) {
		t.Errorf("read offline: %v", err)
	}
}

func TestProposeFollowsTheTableOfKinds(t *testing.T) {
	l, err := Open(Config{Dir: t.TempDir(), NodeID: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := l.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		kind   string
		stored bool
		level  catalog.Level
	}{{"undeclared", false, 1}, {catalog.UnitsKind, false, 1}, {catalog.SourceKind, true, 3}} {
		record := catalog.Record{Kind: step.kind, Name: "n", Body: "b"}
		_, err := l.Propose(t.Context(), &catalog.WriteRecords{Put: []catalog.Record{record}})
		_, stored := l.Snapshot().Records(step.kind).Get("n")
		if level := l.Snapshot().Level(); stored != step.stored || stored != (err == nil) || level != step.level {
			t.Errorf("%s: stored %t at level %d: %v", step.kind, stored, level, err)
		}
	}
}
