package temporary_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/planner/temporary"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

type (
	tables = temporary.Tables[struct{}]
	table  = temporary.Table[struct{}]
)

func empty(name string) table {
	return table{Def: &schema.Table{Name: name, Columns: []schema.Column{{ID: 1, Name: "n", Type: schema.TypeInt64}}}}
}

// write appends numbers to t, and saves it unless abandon is set.
func write(ts *tables, t table, numbers []int64, undoable, abandon bool) error {
	edit := ts.Edit(t)
	defer edit.Close()
	column := batch.NewBuilder(schema.TypeInt64, len(numbers))
	for _, n := range numbers {
		column.Int64(n)
	}
	if err := edit.Append(&batch.Batch{Len: len(numbers), Cols: []*batch.Vector{column.Finish()}}); err != nil || abandon {
		return err
	}
	return edit.Save(undoable)
}

func TestVersionsMatchAModel(t *testing.T) {
	ctx := t.Context()
	rapid.Check(t, func(t *rapid.T) {
		pool := temporary.NewPool(1 << 30)
		ts := temporary.NewTables[struct{}](pool, "ada")
		var rows, committed []int64
		next := int64(0)
		must := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		must(write(ts, empty("t"), nil, false, false))

		for range 10 {
			numbers := make([]int64, rapid.SampledFrom([]int{0, 1, 3, 4095, 5000}).Draw(t, "rows"))
			for i := range numbers {
				numbers[i] = next
				next++
			}
			switch rapid.SampledFrom([]string{"insert", "fail", "rewrite", "commit", "rollback"}).Draw(t, "step") {
			case "insert":
				must(write(ts, *ts.Get("T"), numbers, true, false))
				rows = slices.Concat(rows, numbers)
			case "fail":
				must(write(ts, *ts.Get("T"), numbers, true, true))
			case "rewrite":
				must(write(ts, empty("t"), numbers, true, false))
				rows = numbers
			case "commit":
				ts.Commit()
				committed = rows
			case "rollback":
				ts.Rollback()
				rows = committed
			}

			var got []int64
			must(ts.Get("t").Rows.Feed(ts.Get("t").Def.Columns)(ctx, func(row []schema.Value) error {
				got = append(got, row[0].I)
				return nil
			}))
			if !slices.Equal(got, rows) || pool.Bytes() < 8*int64(max(len(rows), len(committed))) {
				t.Fatalf("%d rows in %d bytes, want %d rows", len(got), pool.Bytes(), len(rows))
			}
		}
		if ts.Clear(); pool.Bytes() != 0 {
			t.Fatalf("%d bytes are left", pool.Bytes())
		}
	})
}

func TestLimits(t *testing.T) {
	pool := temporary.NewPool(4 << 20)
	open := func(owner string) *tables { return temporary.NewTables[struct{}](pool, owner) }
	fill := func(ts *tables, name string) error {
		return write(ts, empty(name), make([]int64, 40*4096), false, false)
	}
	ada, bob := open("ada"), open("bob")
	if err := fill(ada, "a"); err != nil {
		t.Fatal(err)
	}

	used := pool.Bytes()
	if err := fill(open("ada"), "b"); !errs.Is(err, errs.Limit) || pool.Bytes() != used {
		t.Errorf("beyond one user's half: %v, with %d bytes in use instead of %d", err, pool.Bytes(), used)
	}
	if err := fill(bob, "a"); err != nil {
		t.Errorf("another user: %v", err)
	}

	ada.Drop("a")
	for i := range temporary.MaxTables + 1 {
		if err := write(ada, empty(fmt.Sprint("t", i)), nil, false, false); (err != nil) != (i == temporary.MaxTables) {
			t.Fatalf("table %d: %v", i, err)
		}
	}
}
