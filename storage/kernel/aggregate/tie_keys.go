package aggregate

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/sortkey"
)

// tieKeys holds the normalized sort keys of each group's winning row. A key is built only for a row that wins or ties,
// and most rows do neither.
type tieKeys struct {
	groupTexts
	order []bool
	from  tieInputs
	key   []byte // scratch
}

// tieInputs are the numbered inputs: rows of columns, or the groups of another state.
type tieInputs struct {
	columns    []*batch.Vector
	rows       []int32
	normalized bool // the only column holds finished keys
	groups     [][]byte
}

// offer completes the comparison of an input with the winner of group g, which so far is not positive. If the input
// comes first, its key is stored.
func (t *tieKeys) offer(input, g int32, order int) int {
	key := t.keyOf(input)
	if order == 0 {
		order = bytes.Compare(key, t.best[g])
	}
	if order < 0 {
		t.set(g, key)
	}
	return order
}

func (t *tieKeys) keyOf(input int32) []byte {
	switch in := &t.from; {
	case in.columns == nil:
		return in.groups[input]
	case in.normalized:
		return in.columns[0].Bytes(int(in.rows[input]))
	}

	t.key = t.key[:0]
	for i, v := range t.from.columns {
		t.key = sortkey.Append(t.key, v, int(t.from.rows[input]), t.order[i])
	}
	return t.key
}
