package planner

import (
	"context"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/schema"
)

func intValue(n int64) schema.Value { return schema.IntValue(schema.TypeInt64, n) }

func textValues(list ...string) []schema.Value { return textTable(nil, list).Rows[0] }

// segmentFeed streams the live segments of tables, which may be too many to materialize, and returns their count.
func (s *execution) segmentFeed(tables []*schema.Table) (schema.Feed, int64) {
	total := int64(0)
	for _, t := range tables {
		total += s.snap.Totals(t.ID).Segments
	}
	return func(_ context.Context, yield func([]schema.Value) error) error {
		for _, t := range tables {
			for seg := range s.snap.Segments(t.ID) {
				row := textValues(seg.ID.String(), t.Name, seg.Delivery.String(), t.PartitionPath(seg.Partition), seg.SHA256.String())
				if err := yield(append(row, intValue(seg.Rows), intValue(seg.Bytes), intValue(int64(seg.Added)))); err != nil {
					return err
				}
			}
		}
		return nil
	}, total
}

func (s *execution) partitionRows(tables []*schema.Table) (rows [][]schema.Value) {
	for _, t := range tables {
		for p := range s.snap.Partitions(t.ID) {
			k := p.Totals
			rows = append(rows, append(textValues(t.Name, t.PartitionPath(p.Values)), intValue(k.Rows), intValue(k.Bytes), intValue(k.Segments), intValue(k.Deliveries), intValue(int64(p.LastChanged))))
		}
	}
	return rows
}

// runningRows lists only the principal's own statements, since SQL text may be confidential.
func (s *execution) runningRows() (rows [][]schema.Value) {
	for _, q := range s.queries.list() {
		if q.Principal == s.req.Principal.Name {
			rows = append(rows, append(textValues(q.ID.String(), q.Principal, q.SQL), schema.IntValue(schema.TypeTimestamp, q.Started.UnixMicro())))
		}
	}
	return rows
}

func (s *execution) nodeRows() (rows [][]schema.Value) {
	for _, m := range s.snap.Members() {
		state := m.State
		if state == "" {
			state = "active"
		}
		rows = append(rows, textValues(m.ID, m.Address, m.HTTP, m.Role, m.Zone, state))
	}
	return rows
}

// metricRows returns the engine and catalog subset of /metrics.
func (s *execution) metricRows() (rows [][]schema.Value) {
	c := s.snap.Counts()
	for _, m := range []struct {
		name  string
		value int64
	}{
		{"assay_catalog_index", int64(s.snap.Index())},
		{"assay_catalog_tables", int64(c.Tables)},
		{"assay_catalog_deliveries", c.Live.Deliveries},
		{"assay_catalog_segments", c.Live.Segments},
		{"assay_catalog_rows", c.Live.Rows},
		{"assay_catalog_bytes", c.Live.Bytes},
		{"assay_queries_running", int64(len(s.queries.list()))},
	} {
		rows = append(rows, append(textValues(m.name), schema.FloatValue(float64(m.value))))
	}
	return rows
}

// catalogRows fills a system table that is backed by the catalog or the engine. It returns false for any other.
func (s *execution) catalogRows(b *bind.Binder, v *logical.Values) bool {
	switch v.Source {
	case system.Deliveries:
		v.Rows = s.deliveryRows(b.Visible())
	case system.Changes:
		v.Rows = s.changeRows(b.Open())
	case system.Segments:
		v.Feed, v.Fed = s.segmentFeed(b.Open())
	case system.Partitions:
		v.Rows = s.partitionRows(b.Open())
	case system.Queries:
		v.Rows = s.runningRows()
	case system.Nodes:
		v.Rows = s.nodeRows()
	case system.Metrics:
		v.Rows = s.metricRows()
	default:
		return false
	}
	return true
}
