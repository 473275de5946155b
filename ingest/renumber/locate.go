package renumber

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Locate returns the positions of earlier versions in a segment, live or not, that are still to be erased. It also
// returns their fingerprints, by which Recognize finds them in a backup from before the change of number.
func (f *Finder) Locate(
	ctx context.Context, e *Earlier, seg schema.Segment,
) (positions []int64, fingerprints []string, _ error) {
	isEarlierNumber := func(p Patient) bool {
		_, ok := e.Numbers[p]
		return ok
	}
	for i, p := range seg.Parts {
		if p.Live && seg.Removed == 0 && !seg.IsShelved() { // these rows count, so none is an earlier one
			continue
		}
		for _, t := range e.definitions[catalog.Slot{Source: p.Source, Period: p.Period}] {
			err := f.eachVersion(ctx, t, seg, i, isEarlierNumber, func(position int64, byKey, byContent version) {
				if e.versions[byKey] {
					fingerprints = append(fingerprints, byKey.fingerprint())
				}
				if e.versions[byKey] || e.versions[byContent] {
					positions = append(positions, position)
					fingerprints = append(fingerprints, byContent.fingerprint())
				}
			})
			if err != nil {
				return nil, nil, err
			}
		}
	}
	return positions, fingerprints, nil
}

// Recognize returns the positions of one source's rows in a segment whose fingerprints pass a test.
func (f *Finder) Recognize(
	ctx context.Context, source string, seg schema.Segment, isErased func(fingerprint string) bool,
) (positions []int64, _ error) {
	for i, p := range seg.Parts {
		if p.Source != source {
			continue
		}
		t := f.Table
		if d, ok := f.Snap.Delivery(p.Delivery); ok {
			t = f.definitionOf(d)
		}
		err := f.eachVersion(ctx, t, seg, i, nil, func(position int64, byKey, byContent version) {
			if isErased(byKey.fingerprint()) || isErased(byContent.fingerprint()) {
				positions = append(positions, position)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return positions, nil
}

// eachVersion visits the rows of one part of a segment, except the keys that an erasure has left. byKey is zero for a
// row without a key.
func (f *Finder) eachVersion(
	ctx context.Context, t *schema.Table, seg schema.Segment, part int, only func(Patient) bool,
	visit func(position int64, byKey, byContent version),
) error {
	period := seg.Parts[part].Period
	seg.Parts = slices.Clone(stored.AllParts(seg.Parts))
	for i := range seg.Parts {
		seg.Parts[i].Live = i == part
	}
	return f.eachRow(ctx, t, []schema.Segment{seg}, true, only, func(r row) {
		if r.blank && supersede.KeepsErasedKeys(r.shelf) {
			return
		}
		var byKey version
		if r.key != "" {
			byKey = version{Patient: r.Patient, period: period, key: r.key}
		}
		visit(r.position, byKey, version{Patient: r.Patient, period: period, content: r.content})
	})
}

// fingerprint spells a version out. Keyed hashes of this text are stored, so neither it nor hashCells may change.
func (v version) fingerprint() string {
	return fmt.Sprintf("%x/%x/%x/%x/%x", v.Source, v.Identifier, v.period, v.key, v.content)
}
