package accum

// GroupSorter orders the rows of a batch with few groups by group, with a counting sort. The zero value is ready.
type GroupSorter struct {
	next  [][2]int32 // by group: its count, then its next position, for each half of the batch
	order []int32
	runs  []Run
}

// Bytes returns the size of the buffers.
func (s *GroupSorter) Bytes() int64 { return int64(8*cap(s.next) + 4*cap(s.order) + 8*cap(s.runs)) }

// Sort returns the items in the order of their groups, which are below n, and the groups as runs. It is stable. The
// results are valid until the next call.
func (s *GroupSorter) Sort(items, groups []int32, n int) (sorted []int32, runs []Run) {
	// The two halves of the batch advance in turn, so that a position is seldom read just after it was written.
	next, half := Resize(s.next, n), len(groups)/2
	clear(next)
	front, back := groups[:half], groups[half:]
	for i, g := range front {
		next[g][0]++
		next[back[i]][1]++
	}
	for _, g := range back[half:] {
		next[g][1]++
	}

	at := int32(0)
	runs = s.runs[:0]
	for g, count := range next {
		next[g] = [2]int32{at, at + count[0]}
		if at += count[0] + count[1]; count != [2]int32{} {
			runs = append(runs, Run{End: at, Group: int32(g)})
		}
	}

	sorted = Resize(s.order, len(groups))
	frontItems, backItems := items[:len(front)], items[half:][:len(back)]
	for i, g := range front {
		x, y := &next[g][0], &next[back[i]][1]
		sorted[*x], sorted[*y] = frontItems[i], backItems[i]
		*x++
		*y++
	}
	for i, g := range back[half:] {
		sorted[next[g][1]] = backItems[half+i]
	}
	s.next, s.order, s.runs = next, sorted, runs
	return sorted, runs
}
