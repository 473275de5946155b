package join

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// dictMatches holds the matches of every entry of one probe-key dictionary. Each entry is looked up once; a probe row
// then costs one array access per used build column.
//
// For example, if the entries [HB, K, NA] match the build rows [7, none, 2], the probe codes [0 0 2 1] yield the build
// rows [7 7 2] and drop the last row.
type dictMatches struct {
	group    []int32 // per entry, -1 for none
	row      []int32 // per entry: the matching row if build keys are unique, 0 for none
	found    []byte  // per entry: 1 if it has a match
	allFound bool
	codes    [][]int32 // per build column and entry: the code of the match, computed on demand
	valid    [][]byte  // per build column and entry: 0 if the match is NULL or missing, computed on demand
}

func newDictMatches(group []int32, columns int) *dictMatches {
	e := &dictMatches{group: group, row: make([]int32, len(group)), found: make([]byte, len(group)), allFound: true}
	for i, g := range group {
		if g < 0 {
			e.allFound = false
			continue
		}
		e.row[i], e.found[i] = g, 1
	}
	e.codes, e.valid = make([][]int32, columns), make([][]byte, columns)
	return e
}

// selectMatched appends the rows whose key has a match. A nil rows means all rows.
func (e *dictMatches) selectMatched(dst []int32, v *batch.Vector, rows []int32) []int32 {
	ends := v.CodeRuns()
	if ends == nil || rows != nil {
		return kernel.SelectCode(dst, v.Codes[:v.Len], e.found, v.Valid, rows)
	}
	return kernel.SelectCodeRuns(dst, v.Codes, ends, e.found)
}

// matchCache holds the matches of the most recent probe dictionaries.
type matchCache struct {
	table *hashTable
	slots [8]cachedMatches
	next  int
}

type cachedMatches struct {
	dict    *batch.Dictionary
	rows    int // probed with it so far
	matches *dictMatches
}

const (
	expectedBatches = 8   // of the same size, that will share a dictionary
	smallDictionary = 256 // entries that are looked up however few rows there are
)

// get returns the matches of the dictionary of a batch of that many rows. It returns nil as long as looking up the rows
// is cheaper than looking up all entries, as after a filter that leaves few.
func (c *matchCache) get(d *batch.Dictionary, rows int, t *hashTable, k *keyEvaluator) *dictMatches {
	if c.table != t {
		*c = matchCache{table: t}
	}
	at := slices.IndexFunc(c.slots[:], func(s cachedMatches) bool { return s.dict == d })
	if at < 0 {
		at, c.next = c.next, (c.next+1)%len(c.slots)
		c.slots[at] = cachedMatches{dict: d}
	}

	s := &c.slots[at]
	if s.matches == nil && d.Values.Len <= max(s.rows+expectedBatches*rows, smallDictionary) {
		s.matches = newDictMatches(k.lookup(d.Values, t), len(t.cols))
	}
	s.rows += rows
	return s.matches
}

// lookup returns the group of each value of a single key column, which is constant or flat without NULLs.
func (k *keyEvaluator) lookup(v *batch.Vector, t *hashTable) []int32 {
	groups, vecs := make([]int32, v.Len), k.vecs
	k.vecs = []*batch.Vector{v}
	t.lookup(groups, k, kernel.FirstRows(v.Len))
	k.vecs = vecs
	return groups
}
