package groupkey

import "github.com/assaydb/assay/storage/kernel/intern"

// keyTranslation caches the mapping from another table's column codes to this table's.
type keyTranslation struct {
	codes             [][]uint32 // by column and foreign code; 0 until translated
	pending, interned []uint32
}

// code translates a foreign code. assignCodes must have run.
func (tr *keyTranslation) code(i int, s, from *codeSpace, code uint64) uint64 {
	switch {
	case code == 0:
		return 0
	case !s.interned:
		return code + uint64(from.lo) - uint64(s.lo)
	case !from.interned:
		return uint64(s.ids.InternKey(intern.Number(from.lo+int64(code-1)))) + 1
	}
	return uint64(tr.codes[i][code])
}
