package renumber

import (
	"context"
	"hash/maphash"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/catalog"
)

// Release 0.6 has left no records, and a node may fail before it saves one. The first search that needs such a record
// works it out from the two versions of the delivery. It keeps two checksums for each patient, and no rows.

// maxPatientsCompared bounds those checksums to some 50 MB.
const maxPatientsCompared = 1 << 20

// checksums describes one patient's rows before and after a statement, by the columns that it has left alone.
type checksums struct {
	number numberHash
	sums   [2]uint64
}

// recordOrWorkOut returns the record of the UPDATE that has turned old into d.
func (f *Finder) recordOrWorkOut(ctx context.Context, old, d *catalog.Delivery) (*record, error) {
	if rec := f.recordOf(d); rec != nil {
		return rec, nil
	}
	rec, err := f.workOut(ctx, f.comparisonOf(old, d))
	if err != nil {
		return nil, err
	}
	change, _ := f.Snap.Change(d.Changed)
	_ = rec.save(ctx, f.Catalog, workedOutName(&change, d)) // if this fails, the next search works it out again
	return rec, nil
}

func (f *Finder) workOut(ctx context.Context, c comparison) (*record, error) {
	kept, err := f.keptColumns(ctx, c)
	if err != nil {
		return nil, err
	}

	recorder := NewRecorder(f.Table, f.Secret)
	patients, seed := map[uint64]checksums{}, maphash.MakeSeed()
	err = f.eachCompared(ctx, c, nil, func(side int, r row) {
		id := xxh3.HashStringSeed(r.Identifier, xxh3.HashString(r.Source))
		p, known := patients[id]
		if !known && len(patients) == maxPatientsCompared {
			recorder.AddUnknown()
			return
		}
		if !known {
			p.number = f.hash(r.Identifier)
		}
		// A plain sum of signatures would be a sum of cells, which does not tell which cells share a row.
		p.sums[side] += maphash.Comparable(seed, r.signature(kept))
		patients[id] = p
	})
	if err != nil {
		return nil, err
	}

	var changed []checksums
	for _, p := range patients {
		if p.sums[earlierSide] != p.sums[laterSide] {
			changed = append(changed, p)
		}
	}
	if len(changed) > 0 && f.Secret == "" {
		recorder.AddUnknown()
	}
	pairUp(changed, recorder.addPair)
	return recorder.record(), nil
}

// pairUp pairs two patients if one has got exactly the rows that the other had, and nobody else has. The remaining
// patients are paired with unpaired, which links them all.
func pairUp(changed []checksums, addPair func(from, to numberHash)) {
	type holders struct {
		count  [2]int
		number [2]numberHash
	}
	bySum := map[uint64]holders{}
	for _, p := range changed {
		for side, sum := range p.sums {
			h := bySum[sum]
			h.count[side]++
			h.number[side] = p.number
			bySum[sum] = h
		}
	}

	for _, p := range changed {
		for _, sum := range p.sums {
			switch h := bySum[sum]; {
			case sum == 0: // no rows
			case h.count == [2]int{1, 1}:
				addPair(h.number[earlierSide], h.number[laterSide])
			default:
				addPair(p.number, unpaired)
			}
		}
	}
}
