package scan

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/subject"
)

// PeopleKeys says whether a join's keys are those of people, and a KeyFilter's column their identifier. Such a cell may
// be padded, so its bounds rule nothing out.
type PeopleKeys uint8

// The values of PeopleKeys.
const (
	NoPeople PeopleKeys = iota
	SharedNumbers
	NumbersPerSource
)

// SetPeople is Set for the keys of people, in a flat vector that must not change.
func (f *KeyFilter) SetPeople(keys *batch.Vector) {
	if f.People == NumbersPerSource {
		identifiers := batch.NewBuilder(keys.Type, keys.Len)
		for _, row := range kernel.SelectValid(nil, keys.Valid, nil, keys.Len) {
			identifiers.Bytes(subject.IdentifierOf(keys.Bytes(int(row))))
		}
		keys = identifiers.Finish()
	}
	f.Set(kernel.NewTextKeySet(keys))
}

func (k *joinFilter) applyPeople(set *kernel.KeySet, v *batch.Vector, rows []int32) []int32 {
	if rows == nil {
		rows = kernel.FirstRows(v.Len)
	}
	if v.Enc != batch.Dict {
		v = v.Flatten()
	}
	k.sel = k.sel[:0]
	for _, row := range rows {
		if set.HasText(subject.Canonical(v.Bytes(int(row)))) {
			k.sel = append(k.sel, row)
		}
	}
	return k.sel
}
