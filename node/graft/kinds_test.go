package graft_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/assaydb/assay/node/graft"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/schema"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func propose(t *testing.T, log *catalogtest.Log, c catalog.Command) {
	t.Helper()
	_, err := log.Propose(t.Context(), c)
	must(t, err)
}

func restore(t *testing.T, backup, newest *catalog.Snapshot, oldAccess bool) *catalog.Snapshot {
	var saved bytes.Buffer
	m := catalog.New()
	must(t, errors.Join(backup.Save(&saved), m.Load(&saved)))
	_, err := graft.Newest(m, newest, graft.Options{OldAccess: oldAccess})
	must(t, errors.Join(err, m.Save(&saved), m.Load(&saved)))
	return m.Snapshot()
}

const name = "user/a"

func write(k catalog.Kind, body string) catalog.Command {
	if k.Scope == catalog.TableScope {
		return &catalog.PutDocument{Document: catalog.Document{Kind: k.Name, Table: 1, Name: name, Body: body}}
	}
	return &catalog.WriteRecords{Put: []catalog.Record{{Kind: k.Name, Name: name, Body: body}}}
}

func read(snap *catalog.Snapshot, k catalog.Kind) string {
	record, _ := snap.Records(k.Name).Get(name)
	doc, _ := snap.Document(k.Name, 1, name)
	return record + doc.Body
}

// This also covers the logs and states, which no request can write at will.
func TestEveryKindIsTreatedByItsClass(t *testing.T) {
	treatments := map[catalog.Class]struct{ newest, despiteOldAccess, waits bool }{
		catalog.Rule: {true, false, true}, catalog.Definition: {true, false, true},
		catalog.Credential: {true, false, true}, catalog.Personal: {true, false, false},
		catalog.Log: {true, true, false}, catalog.Erasure: {true, true, true}, catalog.State: {},
	}
	const first, second = `{"name":"first"}`, `{"name":"second"}`
	for k := range catalog.AllKinds() {
		if k.Scope == catalog.MachineScope {
			continue
		}
		log, want := catalogtest.New(), treatments[k.Class]
		propose(t, log, &catalog.PutTable{Table: schema.Table{
			Name: "labs", Codec: schema.CodecNone, Columns: []schema.Column{{Name: "id", Type: schema.TypeVarchar}},
		}})
		propose(t, log, write(k, first))
		backup := log.Snapshot()
		propose(t, log, write(k, second))

		if waits := backup.MayWithdraw(write(k, "")); backup.Level() != k.Level || waits != want.waits {
			t.Errorf("%s: level %d, its removal waits: %t", k.Name, backup.Level(), waits)
		}
		for oldAccess, newest := range map[bool]bool{false: want.newest, true: want.despiteOldAccess} {
			got := read(restore(t, backup, log.Snapshot(), oldAccess), k)
			if got != map[bool]string{false: first, true: second}[newest] {
				t.Errorf("%s, old access %t: restored %s", k.Name, oldAccess, got)
			}
		}
	}
}

func TestBackupKeepsItsLevelUnlessRulesHaveChanged(t *testing.T) {
	log := catalogtest.New()
	propose(t, log, write(catalog.Kind{Name: catalog.SourceKind}, "{}"))
	backup := log.Snapshot()
	propose(t, log, catalog.RaiseLevel(catalog.LevelKinds))
	propose(t, log, write(catalog.Kind{Name: catalog.SessionKind}, "{}"))
	if level := restore(t, backup, log.Snapshot(), false).Level(); level != catalog.LevelFailClosed {
		t.Errorf("level %d after a sign-in", level)
	}

	propose(t, log, write(catalog.Kind{Name: catalog.SourceKind}, ""))
	if level := restore(t, backup, log.Snapshot(), false).Level(); level != catalog.LevelKinds {
		t.Errorf("level %d after a change of rules", level)
	}
}
