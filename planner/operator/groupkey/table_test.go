package groupkey_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

var keyTypes = []schema.Type{
	schema.TypeInt64, schema.TypeInt64, schema.TypeUint64, schema.TypeDouble, schema.DecimalType(38, 0),
	schema.TypeVarchar, schema.TypeVarchar, schema.TypeVarchar,
}

// valueOf returns value x of a family of values.
func valueOf(t schema.Type, family, x int) schema.Value {
	n := int64(x)
	v := schema.Value{Type: t}
	switch t.Class() {
	case schema.ClassInt64:
		v.I = []int64{n, -n, n << 40, math.MaxInt64 - n, math.MinInt64 + n, 1000 - 7*n}[family]
	case schema.ClassFloat64:
		v.F = []float64{0, math.Copysign(0, -1), math.NaN(), -math.NaN(), math.Inf(1), float64(x)}[min(x, 5)]
	case schema.ClassInt128:
		v.W = decimal.Int128{Hi: int64(family%3 - 1), Lo: uint64(n - 2)}
	default:
		v.S = []string{
			fmt.Sprintf("P%09d", x), fmt.Sprintf("%06d", x), string(batch.AppendUUID(nil, uint64(-n), uint64(n))),
			strings.Repeat("\x00", x%20), strings.Repeat("\xff", x%150), fmt.Sprint(x, "@example.org"),
		}[family]
	}
	return v
}

// randomColumn returns n values of a family in a random encoding.
func randomColumn(r *rand.Rand, t schema.Type, family, n int) *batch.Vector {
	b, values, nulls, run := batch.NewBuilder(t, n), 1<<r.IntN(12), r.IntN(3) == 0, 1+r.IntN(2)*r.IntN(90)
	for b.Len() < n {
		x := valueOf(t, family, r.IntN(values))
		x.Null = nulls && r.IntN(3) == 0
		for range min(run, n-b.Len()) {
			b.Value(x)
		}
	}

	v := b.Finish()
	switch r.IntN(6) {
	case 0:
		return batch.NewConst(v.Value(0), n)
	case 1, 2:
		return asDictionary(v)
	case 3, 4:
		return cmp.Or(batch.Numbers(v), batch.UUIDsOf(v), v)
	}
	return v
}

func asDictionary(v *batch.Vector) *batch.Vector {
	out := &batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Valid: v.Valid}
	entries, codes, payload := batch.NewBuilder(v.Type, 0), map[string]int32{}, *v
	payload.Valid = nil
	for row := range v.Len {
		key := keyAt([]*batch.Vector{&payload}, row)
		if _, ok := codes[key]; !ok {
			codes[key] = int32(entries.Len())
			entries.Row(&payload, row)
		}
		if out.Codes = append(out.Codes, codes[key]); row > 0 && out.Codes[row-1] != codes[key] {
			out.Ends = append(out.Ends, int32(row))
		}
	}
	out.Dict, out.Ends = &batch.Dictionary{Values: entries.Finish()}, append(out.Ends, int32(v.Len))
	return out
}

func keyAt(cols []*batch.Vector, row int) string {
	var key []byte
	for _, v := range cols {
		if v.IsNull(row) {
			key = append(key, 0)
		} else {
			key = accum.AppendValue(append(key, 1), v, row)
		}
	}
	return string(key)
}

// model is the reference for a Table.
type model map[string]int32

func (m model) check(t *testing.T, ids []int32, cols []*batch.Vector, sel []int32) {
	t.Helper()
	for k, id := range ids {
		key := keyAt(cols, operator.RowAt(&batch.Batch{Sel: sel}, k))
		if _, ok := m[key]; !ok {
			m[key] = int32(len(m))
		}
		if id != m[key] {
			t.Fatalf("key %q has ID %d, want %d", key, id, m[key])
		}
	}
}

// fill interns a few batches, whose values now and then change their family.
func fill(t *testing.T, r *rand.Rand, keys *groupkey.Keys, types []schema.Type, family int) (groupkey.Table, model) {
	table, want := keys.NewTable(), model{}
	for range 1 + r.IntN(5) {
		b := &batch.Batch{Len: 1 + r.IntN(400)}
		for i, typ := range types {
			b.Cols = append(b.Cols, randomColumn(r, typ, (family+i+r.IntN(6)*(r.IntN(5)/4))%6, b.Len))
		}
		for _, step := range []int{2 + r.IntN(20), 1} { // the second pass has both known and new keys
			b.Sel = nil
			for row := 0; row < b.Len && step > 1; row += step {
				b.Sel = append(b.Sel, int32(row))
			}
			ids := make([]int32, b.NumSelected())
			table = table.Intern(ids, b.Cols, b.Sel)
			want.check(t, ids, b.Cols, b.Sel)
		}
	}
	return table, want
}

func emitAll(table groupkey.Table, columns int) (cols []*batch.Vector) {
	for i := range columns {
		cols = append(cols, table.Emit(i, accum.GroupIDs(table.Len())))
	}
	return cols
}

// TestTables compares interning, emitting and absorbing with a map, and checks that all tables hash a key alike.
func TestTables(t *testing.T) {
	for seed := range testtier.Size(t, 60, 300) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 1))
			types := make([]schema.Type, []int{1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 4, 6, 35}[seed%13])
			for i := range types {
				types[i] = keyTypes[r.IntN(len(keyTypes))]
			}
			keys := groupkey.New(types, 1<<22, operator.Debug{KeyBits: r.IntN(2) * r.IntN(20)})
			from, fromModel := fill(t, r, keys, types, seed)
			all := accum.GroupIDs(len(fromModel))
			fromModel.check(t, all, emitAll(from, len(types)), nil)
			if r.IntN(2) == 0 {
				from = keys.Packed(from)
				fromModel.check(t, all, emitAll(from, len(types)), nil)
			}

			into, intoModel := fill(t, r, keys, types, seed)
			rows := keys.NewRowTable(keys.RowLayout(nil, into, nil, nil), 0)
			for table, want := range map[groupkey.Table]model{into: intoModel, rows: {}} {
				ids := make([]int32, len(all))
				table = keys.Absorb(table, ids, from, all)
				want.check(t, ids, emitAll(from, len(types)), nil)
				want.check(t, accum.GroupIDs(len(want)), emitAll(table, len(types)), nil)

				hashes := keys.Hashes(table)
				for g, hash := range keys.Hashes(from) {
					if hashes[ids[g]] != hash {
						t.Fatalf("group %d has the hashes %x and %x", g, hash, hashes[ids[g]])
					}
				}
			}
		})
	}
}
