package planner

import (
	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// populate fills in the system tables of an optimized plan. Doing it that late lets pushed-down predicates skip rejects
// files.
func (s *systemTables) populate(b *bind.Binder, n logical.Node) (logical.Node, error) {
	var failed error
	out := logical.BottomUp(logical.BottomUp(n, limitAudit), func(n logical.Node) logical.Node {
		v, ok := n.(*logical.Values)
		if !ok || v.Source == "" || failed != nil {
			return n
		}
		filled := *v
		if failed = s.systemRows(b, &filled); failed != nil {
			return n
		}
		filled.Source, filled.Hint = "", nil
		return &filled
	})
	return out, failed
}

func (s *systemTables) systemRows(b *bind.Binder, v *logical.Values) error {
	if rows, ok := system.InformationRows(informationCatalog{b, s.guard, s}, v.Source); ok {
		v.Rows = rows
		return nil
	}

	s.footprint.addName(system.Database + "." + v.Source)
	if err := s.guard.CanReadSystem(v.Source); err != nil {
		return err
	}
	s.footprint.exposure.system = append(s.footprint.exposure.system, v.Source)
	if v.Source == system.Audit {
		return s.fillAudit(v)
	}
	if v.Source == system.QueryHistory {
		return s.history(v)
	}
	if v.Source == system.Usage {
		return s.fillUsage(v)
	}
	if v.Source == system.Sources {
		return s.fillSources(v)
	}
	if v.Source == system.Coverage {
		return s.fillCoverage(v, b.VisibleTables())
	}
	if s.catalogRows(b, v) {
		return nil
	}

	heads, err := s.rejectSources(v, b.VisibleTables())
	if err != nil || s.rejects == nil || len(heads) == 0 {
		return err
	}

	v.Feed = rejectFeed(s.rejects, heads)
	for _, r := range heads {
		v.FeedRows += r.d.Rejected
		s.footprint.deliveries = append(s.footprint.deliveries, r.d.ID)
		s.footprint.exposure.rejects = append(s.footprint.exposure.rejects, r.d)
	}
	return nil
}

// rejectSources lists the deliveries that have rejects and pass the delivery-level part of the hint.
func (s *systemTables) rejectSources(v *logical.Values, tables []*schema.Table) ([]rejectSource, error) {
	var all []rejectSource
	for _, t := range tables {
		sees := s.guard.RejectFilter(t.ID)
		for _, d := range withRejects(s.snap, t, s.hintAllows(v, "source")) {
			if sees(d) {
				all = append(all, rejectSource{d, s.deliveryHead(t, d)})
			}
		}
	}

	cond := deliveryPredicate(v.Hint)
	if cond == nil || len(all) == 0 {
		return all, nil
	}

	p, err := expr.Compile(cond, s.env)
	if err != nil {
		return nil, err
	}

	heads := &logical.Values{Columns: system.Columns(system.Rejects)[:system.DeliveryColumns]}
	for _, r := range all {
		heads.Rows = append(heads.Rows, r.head)
	}

	keep, err := p.Filter(rowsBatch(heads))
	if err != nil {
		return all, nil //nolint:nilerr // the filter above reports the error
	}

	var left []rejectSource
	for _, i := range keep {
		left = append(left, all[i])
	}
	return left, nil
}

// catalogRows fills a system table that is backed by the catalog or the engine. It returns false for any other.
func (s *systemTables) catalogRows(b *bind.Binder, v *logical.Values) bool {
	switch v.Source {
	case system.Deliveries:
		v.Rows = s.deliveryRows(v, b.VisibleTables())
	case system.Changes:
		v.Rows = s.changeRows(b.UnrestrictedTables())
	case system.Quotas:
		v.Rows = s.quotaRows()
	case system.Attachments:
		v.Rows = s.attachmentRows(b.UnrestrictedTables())
	case system.Undoable:
		v.Rows = s.undoableRows()
	case system.Segments:
		v.Feed, v.FeedRows = s.segmentFeed(b.UnrestrictedTables())
	case system.Partitions:
		v.Rows = s.partitionRows(b.UnrestrictedTables())
	case system.Queries:
		v.Rows = s.runningRows()
	case system.Exposure:
		v.Rows = s.exposure()
	case system.Nodes:
		v.Rows = s.nodeRows()
	case system.Metrics:
		v.Rows = s.metricRows()
	default:
		return false
	}
	return true
}

// informationCatalog is the principal's view of the catalog, for information_schema.
type informationCatalog struct {
	*bind.Binder
	*guard.Resolver
	tables *systemTables
}

func (c informationCatalog) Privileges() []system.Privilege {
	return accounts.Privileges(c.Rights(), c.VisibleTables())
}

func (c informationCatalog) StudyTables() (list []system.StudyTable) {
	for _, study := range c.Rights().Studies() {
		list = append(list, c.tables.ofStudy(study.Role())...)
	}
	return list
}

func (c informationCatalog) QueryOf(view *schema.Table) string {
	if c.WithholdsQuery(view, view.View.Query, view.Database) {
		return ""
	}
	return view.View.Query
}

func (c informationCatalog) Entry(t *schema.Table) tables.Entry {
	return tables.ListedEntry(c.tables.snap, t)
}

func (c informationCatalog) Partitions(t *schema.Table) (list []system.Partition) {
	if len(t.PartitionBy) == 0 || !c.Access(t).Whole() {
		return nil
	}
	for p := range c.tables.snap.Partitions(t.ID) {
		path := t.PartitionPath(p.Values)
		list = append(list, system.Partition{Path: path, Rows: p.Totals.Rows, Bytes: p.Totals.Bytes})
	}
	return list
}

func (informationCatalog) Keywords() map[string]bool { return sqlparse.Keywords() }

func (c informationCatalog) MySQLDialect() bool { return c.tables.mysql }

func (c informationCatalog) Connections() [][]schema.Value { return c.tables.clients() }
