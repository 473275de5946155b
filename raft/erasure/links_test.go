package erasure_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/schema"
)

func TestLinksKeepOnlyTheSparedNumbers(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	log := catalogtest.New()
	labs := schema.Table{Name: "labs", Codec: schema.CodecNone}
	labs.Columns, labs.Subject.Column = []schema.Column{{ID: 1, Name: "patient", Type: schema.TypeVarchar}}, 1
	_, err := log.Propose(t.Context(), &catalog.PutTable{Table: labs})
	must(err)

	linksOf := func(identifier, source string) []erasure.Link {
		links, err := erasure.Links(log.Snapshot(), identifier, func(s string) bool { return s == source })
		must(err)
		return links
	}
	erase := func(identifier string, spared ...erasure.Number) {
		snap := log.Snapshot()
		req, err := erasure.NewRequest(snap, access.NewStore(log).Policy(), []erasure.Subject{{Identifier: identifier}})
		must(err)
		req.Link([]erasure.Number{{Identifier: identifier, Source: "H1"}}, spared, linksOf(identifier, "H1"))
		_, err = log.Propose(t.Context(), req.Submit(snap, &erasure.Job{}))
		must(err)
	}
	expect := func(identifier, source, want string) {
		t.Helper()
		var got []erasure.Number
		for _, link := range linksOf(identifier, source) {
			got = append(got, link.Spared...)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s of %s leads to %v, want %s", identifier, source, got, want)
		}
	}

	second, third := erasure.Number{Identifier: "second-number", Source: "H1"}, erasure.Number{Identifier: "third-number", Source: "H1"}
	erase("first-number", second, third)
	expect("first-number", "H1", "[{second-number H1} {third-number H1}]")
	expect("first-number", "H2", "[]")
	expect("other-number", "H1", "[]")
	for name, body := range log.Snapshot().Records(catalog.ErasedKind).Prefix("") {
		if strings.Contains(name+body, "-number") {
			t.Errorf("record %s has a number in clear: %s", name, body)
		}
	}
	if list, err := erasure.ListOf(log.Snapshot(), 1, 1<<30); err != nil || list.Find([]byte("second-number"), false) != nil {
		t.Errorf("a link has put a number on the list: %v", err)
	}

	erase("second-number", third)
	expect("first-number", "H1", "[{third-number H1}]")
	erase("third-number")
	expect("first-number", "H1", "[]")
	expect("second-number", "H1", "[]")
}
