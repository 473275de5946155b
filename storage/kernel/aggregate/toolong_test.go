package aggregate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// TestTooLongFailsEarly feeds 200 MB of text to GROUP_CONCAT and HISTOGRAM. An oversized result must fail while the
// state is small, and repeated texts must not accumulate.
func TestTooLongFailsEarly(t *testing.T) {
	const rows, batches, most = 100, 200, 12 << 20
	text := []schema.Type{schema.TypeVarchar}
	concat := aggregate.Spec{
		Name: "group_concat", Args: text, Params: []schema.Value{schema.TextValue(",")}, Result: schema.TypeVarchar,
	}
	distinct := concat
	distinct.Distinct = true
	for _, c := range []struct {
		name  string
		spec  aggregate.Spec
		again bool
		fails bool
	}{
		{"all", concat, true, true},
		{"distinct that differ", distinct, false, true},
		{"distinct that repeat", distinct, true, false},
		{
			"histogram of what differs",
			aggregate.Spec{Name: "histogram", Args: text, Result: schema.TypeJSON},
			false,
			true,
		},
		{
			"histogram of what repeats",
			aggregate.Spec{Name: "histogram", Args: text, Result: schema.TypeJSON},
			true,
			false,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			st, err := aggregate.New(c.spec)
			if err != nil {
				t.Fatal(err)
			}
			st.Grow(1)

			for n := 0; n < batches && err == nil; n++ {
				b := batch.NewBuilder(schema.TypeVarchar, rows)
				for i := range rows {
					value := i
					if !c.again {
						value += n * rows
					}
					b.Text(fmt.Sprint(strings.Repeat("x", 10_000), value))
				}
				err = st.Update(&accum.Rows{Len: rows}, []*batch.Vector{b.Finish()})
				if st.Bytes() > most {
					t.Fatalf("%d bytes after %d batches", st.Bytes(), n+1)
				}
			}

			if err == nil {
				err = st.Result(batch.NewBuilder(c.spec.Result, 1), []int32{0})
			}
			if e := errs.As(err); c.fails != (e != nil && e.Code == "result-too-long") || err != nil && !c.fails {
				t.Errorf("error %v", err)
			}
		})
	}
}
