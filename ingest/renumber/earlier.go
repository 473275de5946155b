package renumber

import (
	"context"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Earlier is the versions of the wanted patients' results that name somebody else, or nobody.
type Earlier struct {
	// Numbers has their patients, each with a catalog index from which none of these versions counts any more.
	Numbers map[Patient]uint64
	// Unpaired counts the results whose earlier version cannot be told from another patient's.
	Unpaired int64

	versions    map[version]bool
	definitions map[catalog.Slot]map[uint32]*schema.Table // under which a slot's versions were read, by their version
}

// version identifies rows by their key or else by their content, since a compaction copies them to other segments.
type version struct {
	Patient
	period  string
	key     string
	content uint64
}

// Earlier finds the earlier versions in one source. They include those from before a mix-up, since the result was the
// wanted patient's all along.
func (f *Finder) Earlier(ctx context.Context, h *History) (*Earlier, error) {
	all := *f
	all.followsMixUps = true
	return all.earlier(ctx, h)
}

func (f *Finder) earlier(ctx context.Context, h *History) (*Earlier, error) {
	e := &Earlier{
		Numbers: map[Patient]uint64{}, versions: map[version]bool{},
		definitions: map[catalog.Slot]map[uint32]*schema.Table{},
	}
	if err := f.earlierByUpdate(ctx, h, e); err != nil || !f.Table.HasKey() {
		return e, err
	}
	return e, f.earlierByKey(ctx, h, e)
}

func (e *Earlier) add(r row, t *schema.Table, v version, until uint64) {
	v.Patient, v.period = r.Patient, r.delivery.Period
	e.versions[v] = true
	e.Numbers[r.Patient] = max(e.Numbers[r.Patient], until)

	slot := catalog.Slot{Source: r.delivery.Source, Period: r.delivery.Period}
	if e.definitions[slot] == nil {
		e.definitions[slot] = map[uint32]*schema.Table{}
	}
	e.definitions[slot][t.Version] = t
}
