package window

// First is a per-partition limit: it selects the rows whose rank is at most Rows. The zero First selects all rows.
type First struct {
	By   FirstKind
	Rows int64
}

// FirstKind is the ranking function of a First. Its values are part of the wire format: append only.
type FirstKind uint8

// The kinds stand for ROW_NUMBER, RANK and DENSE_RANK. More input can never improve a row's rank, so the limit may be
// applied to any subset of the rows first.
const (
	AllRows FirstKind = iota
	FirstByNumber
	FirstByRank
	FirstByDenseRank
)

// FirstKindOf returns the kind of a ranking function, or AllRows for any other function.
func FirstKindOf(name string) FirstKind {
	return map[string]FirstKind{"row_number": FirstByNumber, "rank": FirstByRank, "dense_rank": FirstByDenseRank}[name]
}

// String names the function.
func (k FirstKind) String() string {
	return [...]string{"ALL", "ROW_NUMBER", "RANK", "DENSE_RANK"}[k]
}

// Select returns the rows of b that are within the limit, in ascending order, and the ends of their partitions.
func (f First) Select(b *Block) (rows, ends []int32) {
	peer, lo := 0, int32(0)
	for _, hi := range b.Partitions {
		end := lo + int32(min(f.Rows, int64(hi-lo)))
		if f.By != FirstByNumber {
			end, peer = f.endOfRanks(b.Peers(), peer, lo, hi)
		}
		for i := lo; i < end; i++ {
			rows = append(rows, i)
		}
		if end > lo {
			ends = append(ends, int32(len(rows)))
		}
		lo = hi
	}
	return rows, ends
}

// endOfRanks returns the end of the rows within the limit in a partition, given the index of its first peer group, and
// that index for the next partition.
func (f First) endOfRanks(peers []int32, peer int, lo, hi int32) (end int32, next int) {
	end = hi
	for from, dense := lo, int64(1); from < hi; from, peer, dense = peers[peer], peer+1, dense+1 {
		if f.By == FirstByRank && int64(from-lo) >= f.Rows || f.By == FirstByDenseRank && dense > f.Rows {
			end = min(end, from)
		}
	}
	return end, peer
}
