package catalog_test

import (
	"context"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Another node's write comes between this node's check and its command.
func TestConditionIsCheckedByTheMachine(t *testing.T) {
	document := func(body string) catalog.Command {
		return &catalog.PutDocument{Document: catalog.Document{Kind: catalog.ChecksKind, Table: 1, Body: body}}
	}
	record := func(body string) catalog.Command {
		return &catalog.WriteRecords{Put: []catalog.Record{{Kind: catalog.SourceKind, Name: "H1", Body: body}}}
	}
	for address, write := range map[catalog.Address]func(string) catalog.Command{
		{Kind: catalog.ChecksKind, Table: 1}:   document,
		{Kind: catalog.SourceKind, Name: "H1"}: record,
		{Kind: catalog.SourceKind, List: true}: record,
	} {
		log := catalogtest.New()
		apply := func(ctx context.Context, c catalog.Command) {
			if _, err := log.Propose(ctx, c); err != nil {
				t.Fatal(err)
			}
		}
		columns := []schema.Column{{Name: "n", Type: schema.TypeInt64}}
		apply(t.Context(), &catalog.PutTable{Table: schema.Table{Name: "t", Codec: schema.CodecZstd, Columns: columns}})
		tag, _ := log.Snapshot().ETag(address)
		ctx := catalog.WithCondition(t.Context(), &catalog.Condition{Address: address, ETag: tag, Enforced: true})

		early := write("early")
		apply(ctx, early)
		if catalog.RequiredLevel(catalog.Encode(early)) >= catalog.LevelKinds {
			t.Errorf("%v: a condition would raise the format level", address)
		}
		apply(ctx, catalog.RaiseLevel(catalog.LevelKinds))
		apply(ctx, write("later"))

		overtaken := func(_ context.Context, c catalog.Command) (catalog.Result, error) {
			apply(t.Context(), write("theirs"))
			return log.Propose(t.Context(), c)
		}
		_, err := new(catalog.ConditionGate).Propose(ctx, write("mine"), log.Snapshot, overtaken)
		if e := errs.As(err); e == nil || e.Code != "definition-changed" {
			t.Errorf("%v: got %v", address, err)
		}
	}
}
