package planner

import (
	"math/rand/v2"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// createFrom runs CREATE TABLE ... AS SELECT. One catalog command commits both the table and its rows.
func (s *execution) createFrom(n *sqlparse.CreateTable, t schema.Table) (*Result, error) {
	if s.writer == nil {
		return nil, noWriterError()
	}
	b := s.executingBinder()
	tree, err := b.Bind(n.Query)
	if err != nil {
		s.warn(b.Warnings)
		return nil, err
	}
	columns, err := s.columnsOf(n, &t, tree.Fields())
	if err != nil {
		return nil, err
	}
	if err := s.applyLayout(n, &t); err != nil {
		return nil, err
	}
	def, err := s.snap.Define(&t, 0)
	if err != nil {
		return nil, s.withPosition(err, n.Pos, 1050)
	}
	// A concurrent CREATE TABLE would claim the next ID and waste the rows written under it.
	def.ID += 1 + rand.Uint32N(1<<12)
	if tree, err = b.Assigned(tree, def, columns, n.Pos); err != nil {
		return nil, err
	}
	return s.writeRows(b, tree, &Insertion{Table: def, Statement: s.statementInfo()}, n.Pos)
}

// applyLayout sets a new table's partitioning and sort key. Both refer to column IDs, so it assigns those first.
func (s *execution) applyLayout(n *sqlparse.CreateTable, t *schema.Table) error {
	if len(n.PartitionBy)+len(n.SortBy) == 0 {
		return nil
	}
	for i := range t.Columns {
		t.Columns[i].ID = uint32(i) + 1
	}
	for _, p := range n.PartitionBy {
		by, err := schema.ParseTransform(t, p.Name)
		if err != nil {
			return s.withPosition(err, p.Pos, 1054)
		}
		t.PartitionBy = append(t.PartitionBy, by)
	}
	for _, c := range n.SortBy {
		i, err := s.newBinder().TableColumn(t, c)
		if err != nil {
			return err
		}
		t.SortBy = append(t.SortBy, t.Columns[i].ID)
	}
	return nil
}

// columnsOf adds the query's columns to the declared ones and returns the table ordinal of each. A declared column keeps its declared type.
func (s *execution) columnsOf(n *sqlparse.CreateTable, t *schema.Table, fields []batch.Field) ([]int, error) {
	out := make([]int, len(fields))
	seen := map[int]bool{}
	for i, f := range fields {
		at := t.Column(f.Name)
		if at < 0 {
			if f.Type.Kind == schema.Null {
				f.Type = schema.TypeVarchar
			}
			at = len(t.Columns)
			t.Columns = append(t.Columns, schema.Column{Name: f.Name, Type: f.Type})
		}
		if seen[at] {
			return nil, s.errorf(n.Pos, errs.Meaning, "duplicate-column", 1060, "the query returns two columns named %q", f.Name).WithHint("give them distinct names: ... AS name")
		}
		if schema.ValidateName("column", f.Name) != nil {
			return nil, s.errorf(n.Pos, errs.Meaning, "bad-name", 1166, "column %d of the query, %s, needs a name", i+1, f.Name).WithHint("write ... AS name")
		}
		seen[at], out[i] = true, at
	}
	return out, nil
}

// replayCreate returns the earlier result if a request with the same idempotency key created t.
func (s *execution) replayCreate(n *sqlparse.CreateTable, t *schema.Table) (*Result, error) {
	if n.Query == nil || s.writer == nil || s.req.Key == "" {
		return nil, nil
	}
	if _, _, err := s.newBinder().Find(t.Name, n.Pos); err != nil {
		return nil, nil //nolint:nilerr // not visible to this principal; the caller reports that it exists
	}
	info := s.statementInfo()
	done, err := s.writer.Repeated(s.ctx, t.Name, &info)
	return s.insertResult(done, true), err
}

func noWriterError() error {
	return errs.New(errs.Unavailable, "no-writer", "this node does not accept writes")
}
