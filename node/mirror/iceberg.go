package mirror

import (
	"context"

	"github.com/assaydb/assay/node/mirror/lakeview"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

func newIcebergView(m *Mirror) *lakeview.View {
	return lakeview.New(lakeview.Config{
		Objects:    m.cfg.Objects,
		Location:   m.cfg.Location,
		Disabled:   m.cfg.NoIceberg,
		Catalog:    m.cfg.Catalog,
		Mirror:     viewSource{m},
		Logger:     m.log,
		Parallel:   m.cfg.Parallel,
		MinBackoff: m.cfg.MinBackoff,
		MaxBackoff: m.cfg.MaxBackoff,
		FullEvery:  m.cfg.FullEvery,
	})
}

// WaitIceberg waits until this node's Iceberg view has caught up with the mirror, or reports an error in Status.
func (m *Mirror) WaitIceberg(ctx context.Context) {
	if index, _ := (viewSource{m}).Mirrored(); m.cfg.Location != "" && m.IsActive() {
		m.iceberg.Wait(ctx, index)
	}
}

// viewSource implements lakeview.Mirror.
type viewSource struct{ m *Mirror }

func (v viewSource) Mirrored() (uint64, <-chan struct{}) {
	v.m.mu.Lock()
	defer v.m.mu.Unlock()
	if v.m.inventory == nil || v.m.status.Error != "" {
		return 0, v.m.changed // the store may belong to another catalog
	}
	return v.m.mirroredIndex, v.m.changed
}

func (v viewSource) Keys(s *schema.Segment) []string {
	if inv := v.m.currentInventory(); inv != nil {
		return inv.completeCopies(s)
	}
	return v.m.Reader().candidateKeys(s)
}

func (viewSource) Related(view *catalog.Snapshot, id schema.ID) []*catalog.Delivery {
	return deliveriesOf(view, map[schema.ID]bool{id: true}, false)
}
