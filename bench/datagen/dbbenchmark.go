package datagen

// These sets follow the public description of db-benchmark by H2O.ai and DuckDB Labs
// (https://github.com/duckdblabs/db-benchmark): unsorted, without NULLs, K = 100.

// GroupBy is db-benchmark's group-by table: four keys of 100 values, two of rows/100 values, and three measures.
func GroupBy(rows int64, seed uint64) Flat {
	many := uint64(max(rows/100, 1))
	row := func(dst []byte, d sampler, _ uint64) []byte {
		dst = coded(dst, "id", 1+d.below(100), 3)
		dst = coded(dst, "id", 1+d.below(100), 3)
		dst = coded(dst, "id", 1+d.below(many), 10)
		for _, n := range [...]uint64{100, 100, many, 5, 15} {
			dst = number(dst, 1+d.below(n))
		}
		return scaled(dst, d.below(100e6), 6)
	}
	return Flat{seed, []flatTable{{"x", "id1,id2,id3,id4,id5,id6,v1,v2,v3", rows, row}}}
}

// Joins is db-benchmark's join set: x, and right sides with a millionth (at least 10), a thousandth and all of its
// rows. Each key comes as a number and as text, and nine in ten of its values occur on both sides.
func Joins(rows int64, seed uint64) Flat {
	const shuffle = 2_147_483_647 // a prime: multiplying by it permutes the row numbers
	sizes := []uint64{uint64(max(rows/1e6, 10)), uint64(max(rows/1e3, 10)), uint64(rows)}
	table := func(name, header string, keys int, right bool) flatTable {
		return flatTable{name, header, int64(sizes[keys-1]), func(dst []byte, d sampler, i uint64) []byte {
			var ids [3]uint64
			for k, n := range sizes[:keys] {
				if ids[k] = d.below(n); k == keys-1 { // a table's last key is unique
					ids[k] = i * shuffle % n
				}
				if right {
					ids[k] = ids[k]*shuffle%n + n/10
				}
				dst = number(dst, ids[k]+1)
			}
			for _, id := range ids[:keys] {
				dst = number(append(dst, "id"...), id+1)
			}
			return scaled(dst, d.below(100e6), 6)
		}}
	}
	return Flat{seed, []flatTable{
		table("x", "id1,id2,id3,id4,id5,id6,v1", 3, false), table("small", "id1,id4,v2", 1, true),
		table("medium", "id1,id2,id4,id5,v2", 2, true), table("big", "id1,id2,id3,id4,id5,id6,v2", 3, true),
	}}
}
