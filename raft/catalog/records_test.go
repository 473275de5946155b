package catalog_test

import (
	"bytes"
	"fmt"
	"maps"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func TestRecords(t *testing.T) {
	m := catalog.New()
	token := func(name, body string) []catalog.Record {
		return []catalog.Record{{Kind: "token", Name: name, Body: body}}
	}
	version := func(v uint64) []catalog.KindVersion { return []catalog.KindVersion{{Kind: "token", Version: v}} }
	for i, step := range []struct {
		cmd      catalog.WriteRecords
		index    uint64
		conflict bool
	}{
		{catalog.WriteRecords{Put: append(token("a/1", "x"), token("a/2", "\xff")...), Versions: version(0)}, 1, false},
		{catalog.WriteRecords{Put: token("a/1", "x")}, 1, false},
		{catalog.WriteRecords{Put: token("c", "y"), Expect: token("a/1", "")}, 1, true},
		{catalog.WriteRecords{Put: token("c", "y"), Versions: version(0)}, 1, true},
		{catalog.WriteRecords{Put: append(token("a/1", ""), token("b", "y")...), Expect: token("a/1", "x")}, 2, false},
		{catalog.WriteRecords{Put: []catalog.Record{{Kind: "tokens", Name: "a/3", Body: "z"}}}, 3, false},
	} {
		res, err := m.Apply(catalog.Encode(&step.cmd))
		if res.Index != step.index || errs.Is(err, errs.Conflict) != step.conflict {
			t.Fatalf("step %d: index %d, %v", i, res.Index, err)
		}
	}

	forged := &catalog.PutDocument{Document: catalog.Document{Kind: "record/token", Name: "c", Body: "y"}}
	if _, err := m.Apply(catalog.Encode(forged)); err == nil {
		t.Error("PutDocument wrote a record")
	}

	var saved bytes.Buffer
	restored := catalog.New()
	if err := m.Save(&saved); err != nil {
		t.Fatal(err)
	}
	if err := restored.Load(&saved); err != nil {
		t.Fatal(err)
	}
	past, err := restored.Snapshot().At(1)
	if err != nil {
		t.Fatal(err)
	}

	records := past.Records("token")
	last, _, _ := records.Last("a/")
	got := fmt.Sprintf("%d %s %q %q", records.Version(), last, maps.Collect(records.Prefix("a/")),
		maps.Collect(records.From("a/3")))
	if got != `2 a/2 map["a/2":"\xff"] map["b":"y"]` {
		t.Error(got)
	}
}
