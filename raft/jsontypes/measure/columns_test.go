package measure

import (
	"testing"

	"github.com/assaydb/assay/storage/schema"
)

func TestWithoutHiddenColumns(t *testing.T) {
	table := &schema.Table{Columns: []schema.Column{{ID: 1, Name: "t"}, {ID: 2, Name: "v"}, {ID: 3, Name: "u"}}}
	declared := Columns{Test: "t", Value: "v", Unit: "u", Time: "dropped"}
	for hidden, want := range map[uint32]Columns{
		0: {Test: "t", Value: "v", Unit: "u"},
		1: {},
		2: {},
		3: {Test: "t", Value: "v"},
	} {
		if got, ok := declared.Without(table, map[uint32]bool{hidden: true}); got != want || ok != (want != Columns{}) {
			t.Errorf("without column %d: %+v, %t", hidden, got, ok)
		}
	}
}
