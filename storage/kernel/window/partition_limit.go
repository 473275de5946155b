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

// Select appends the rows of b that are within the limit, in ascending order.
func (f First) Select(dst []int32, b *Block) []int32 {
	peer := 0
	lo := int32(0)
	for _, hi := range b.Partitions {
		end := hi
		dense := int64(0)
		for from := lo; from < hi; peer++ {
			to := b.Peers[peer]
			dense++
			beyond := f.By == FirstByRank && int64(from-lo) >= f.Rows || f.By == FirstByDenseRank && dense > f.Rows
			if end == hi && beyond {
				end = from
			}
			from = to
		}

		if f.By == FirstByNumber {
			end = lo + int32(min(f.Rows, int64(hi-lo)))
		}

		for i := lo; i < end; i++ {
			dst = append(dst, i)
		}
		lo = hi
	}
	return dst
}
