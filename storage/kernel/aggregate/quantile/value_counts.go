package quantile

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// valueCounts holds (value, count) pairs by group. Its size depends on the distinct values, not on the rows.
type valueCounts struct {
	groups    []groupCounts // grown on demand
	heapBytes int64
}

// valueCount is a value and its count, which is never 0.
type valueCount struct{ value, count int64 }

// groupCounts holds the ascending values of one group and their counts. New values are buffered and merged in bulk.
type groupCounts struct {
	values, counts []int64
	pending        []valueCount // disjoint from values
	rows           int
}

func (c *valueCounts) bytes() int64 { return c.heapBytes + int64(80*cap(c.groups)) }

// addAll adds weighted values to a group. It is fastest if they ascend.
func (c *valueCounts) addAll(g int32, values, weights []int64) {
	if int(g) >= len(c.groups) {
		c.groups = accum.Grow(c.groups, int(g)+1)
	}

	t := &c.groups[g]
	before := t.bytes()
	for _, n := range weights[:len(values)] {
		t.rows += int(n)
	}

	if 4*len(values) >= len(t.values) && ascending(values) {
		t.addByMerge(values, weights)
	} else {
		t.addBySearch(values, weights)
	}
	if len(t.pending) > minPending+len(t.values)/64 {
		t.mergePending()
	}
	c.heapBytes += t.bytes() - before
}

// group returns the counts of g, or nil if it has none.
func (c *valueCounts) group(g int32) *groupCounts {
	if int(g) >= len(c.groups) || c.groups[g].rows == 0 {
		return nil
	}
	t := &c.groups[g]
	t.mergePending()
	return t
}

// minPending is the minimum number of new values that are buffered before a merge.
const minPending = 16

func (t *groupCounts) bytes() int64 {
	return int64(8*(cap(t.values)+cap(t.counts)) + 16*cap(t.pending))
}

func ascending(values []int64) bool {
	for i := 1; i < len(values); i++ {
		if values[i] <= values[i-1] {
			return false
		}
	}
	return true
}

// addByMerge counts ascending values, most of which are known, in one pass without unpredictable branches.
func (t *groupCounts) addByMerge(values, weights []int64) {
	known, times := t.values, t.counts[:len(t.values)]
	i, k := 0, 0
	for i < len(known) && k < len(values) {
		if values[k] < known[i] {
			t.pending = append(t.pending, valueCount{values[k], weights[k]})
			k++
			continue
		}
		same := 0
		if values[k] == known[i] {
			same = 1
		}
		times[i] += weights[k] & -int64(same)
		i++
		k += same
	}

	for ; k < len(values); k++ {
		t.pending = append(t.pending, valueCount{values[k], weights[k]})
	}
}

// addBySearch looks up each value.
func (t *groupCounts) addBySearch(values, weights []int64) {
	i := 0
	for k, x := range values {
		if i = t.seek(i, x); i < len(t.values) && t.values[i] == x {
			t.counts[i] += weights[k]
		} else {
			t.pending = append(t.pending, valueCount{x, weights[k]})
		}
	}
}

// seekSteps is the number of linear steps before a binary search.
const seekSteps = 8

// seek returns the index of the first value >= x. i is the result of the previous seek.
func (t *groupCounts) seek(i int, x int64) int {
	if i > 0 && t.values[i-1] >= x {
		i = 0
	}
	for range seekSteps {
		if i == len(t.values) || t.values[i] >= x {
			return i
		}
		i++
	}
	n, _ := slices.BinarySearch(t.values[i:], x)
	return i + n
}

// mergePending merges the buffered values in place, from the back.
func (t *groupCounts) mergePending() {
	if len(t.pending) == 0 {
		return
	}

	fresh := sortAndCombine(t.pending)
	n := len(t.values)
	t.values, t.counts = slices.Grow(t.values, len(fresh))[:n+len(fresh)],
		slices.Grow(t.counts, len(fresh))[:n+len(fresh)]
	for to := len(t.values) - 1; len(fresh) > 0; to-- {
		if last := fresh[len(fresh)-1]; n == 0 || t.values[n-1] < last.value {
			t.values[to], t.counts[to] = last.value, last.count
			fresh = fresh[:len(fresh)-1]
			continue
		}
		n--
		t.values[to], t.counts[to] = t.values[n], t.counts[n]
	}
	t.pending = t.pending[:0]
}

// sortAndCombine sorts by value and sums the counts of equal values.
func sortAndCombine(all []valueCount) []valueCount {
	compare := func(a, b valueCount) int { return cmp.Compare(a.value, b.value) }
	if !slices.IsSortedFunc(all, compare) {
		slices.SortFunc(all, compare)
	}

	n := 0
	for _, x := range all {
		if n > 0 && all[n-1].value == x.value {
			all[n-1].count += x.count
			continue
		}
		all[n] = x
		n++
	}
	return all[:n]
}

// appendTo writes the number of values, then each value's delta from its predecessor and its count, all as uvarints.
func (t *groupCounts) appendTo(to []byte) []byte {
	to = binary.AppendUvarint(to, uint64(len(t.values)))
	before := int64(0)
	for i, x := range t.values {
		to = binary.AppendUvarint(to, uint64(x)-uint64(before))
		to = binary.AppendUvarint(to, uint64(t.counts[i]))
		before = x
	}
	return to
}

// maxCountedRows bounds the rows that a partial state may claim for one group. No table is larger, and sums stay far
// from overflow.
const maxCountedRows = 1 << 50

// decode adds the output of appendTo to group g. It returns the remaining bytes, or nil for malformed input.
func (c *valueCounts) decode(g int32, b []byte) []byte {
	n, w := binary.Uvarint(b)
	if w <= 0 || n > uint64(len(b)/2) {
		return nil
	}

	b = b[w:]
	values, times := make([]int64, n), make([]int64, n)
	before, rows := uint64(0), uint64(0)
	for i := range values {
		delta, w := binary.Uvarint(b)
		if w <= 0 {
			return nil
		}
		count, v := binary.Uvarint(b[w:])
		if v <= 0 || count == 0 || count > maxCountedRows || rows+count > maxCountedRows {
			return nil
		}
		before = before + delta
		rows = rows + count
		b = b[w+v:]
		values[i], times[i] = int64(before), int64(count)
	}
	c.addAll(g, values, times)
	return b
}
