package planner

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Rejects reads the rejected records of a delivery, in the order of the file. It must be safe for concurrent use.
type Rejects interface {
	EachReject(ctx context.Context, d *catalog.Delivery, fn func(Reject) error) error
}

// Reject is one record that was not loaded.
type Reject = struct {
	Line, ByteOffset    int64
	Column, Reason, Raw string
	RawBytes            int64 // full length of the record; Raw may be truncated
}

// populate fills in the system tables of an optimized plan. Doing it that late lets pushed-down predicates skip rejects files.
func (s *execution) populate(b *bind.Binder, n logical.Node) (logical.Node, error) {
	var failed error
	out := logical.Replace(n, func(n logical.Node) logical.Node {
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

func (s *execution) systemRows(b *bind.Binder, v *logical.Values) error {
	if rows, ok := b.Information(v.Source); ok {
		v.Rows = rows
		return nil
	}
	if s.catalogRows(b, v) {
		return nil
	}
	heads, err := s.rejectSources(b.Open(), v.Hint)
	if err != nil || s.rejects == nil || len(heads) == 0 {
		return err
	}
	v.Feed = rejectFeed(s.rejects, heads)
	for _, r := range heads {
		v.Fed += r.d.Rejected
	}
	return nil
}

// deliveryHead returns the leading columns that the deliveries and rejects tables share.
func (s *execution) deliveryHead(t *schema.Table, d *catalog.Delivery) []schema.Value {
	state := "live"
	if !d.LiveAt(s.snap.Index()) {
		state = "reverted"
		if !d.Superseded.IsZero() {
			state = "superseded"
		}
	}
	return []schema.Value{
		schema.TextValue(d.ID.String()), schema.TextValue(t.Name), schema.TextValue(d.Source), schema.TextValue(d.Period), schema.TextValue(state),
		schema.IntValue(schema.TypeTimestamp, d.LoadedAt),
	}
}

func (s *execution) deliveryRows(tables []*schema.Table) (rows [][]schema.Value) {
	for _, t := range tables {
		for d := range s.snap.Deliveries(t.ID) {
			rows = append(rows, append(s.deliveryHead(t, d), s.deliveryRest(d)...))
		}
	}
	return rows
}

func (s *execution) deliveryRest(d *catalog.Delivery) []schema.Value {
	mode := "replace"
	if d.Append || !d.Named {
		mode = "append"
	}
	out := []schema.Value{schema.TextValue(mode), schema.TextValue(d.SHA256.String()), idValue(d.Amends), idValue(d.Superseded), idValue(d.Changed)}
	amended, l := s.snap.Amended(d), d.Ledger
	for _, n := range [...]int64{
		d.BytesIn, d.RecordsIn, d.Accepted, d.Gone, d.Rejected, amended, d.Rejected - amended, d.Blank, d.Header, l.Preamble, l.Trailer,
		l.Text, l.Accepted, l.Rejected, l.Aside, int64(d.Segments), d.Bytes, int64(d.Added),
	} {
		out = append(out, schema.IntValue(schema.TypeInt64, n))
	}
	if d.Removed == 0 {
		return append(out, schema.NullValue(schema.TypeInt64))
	}
	return append(out, schema.IntValue(schema.TypeInt64, int64(d.Removed)))
}

// changeRows lists the statements that changed rows. Their text may contain table data.
func (s *execution) changeRows(tables []*schema.Table) (rows [][]schema.Value) {
	for _, t := range tables {
		for _, c := range s.snap.Changes(t.ID) {
			state := "live"
			if c.Reverted != 0 {
				state = "reverted"
			}
			row := textValues(c.ID.String(), t.Name, c.Kind, state)
			row = append(row, schema.IntValue(schema.TypeTimestamp, c.At), schema.TextValue(c.By), schema.TextValue(c.Statement))
			for _, n := range [...]int64{c.Rows, c.Deliveries, int64(c.Index)} {
				row = append(row, intValue(n))
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// rejectSource is a delivery whose rejects are to be read.
type rejectSource struct {
	d    *catalog.Delivery
	head []schema.Value
}

// rejectSources lists the deliveries that have rejects and pass the delivery-level part of hint.
func (s *execution) rejectSources(tables []*schema.Table, hint expr.Expr) ([]rejectSource, error) {
	var all []rejectSource
	for _, t := range tables {
		for d := range s.snap.Deliveries(t.ID) {
			if d.Rejected > 0 && !d.Purged {
				all = append(all, rejectSource{d, s.deliveryHead(t, d)})
			}
		}
	}
	cond := deliveryPredicate(hint)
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

// deliveryPredicate returns the conjuncts that read only delivery-level columns.
func deliveryPredicate(hint expr.Expr) expr.Expr {
	var out []expr.Expr
	if hint != nil {
		for _, c := range expr.Conjuncts(hint) {
			if cols := expr.Columns(c); len(cols) > 0 && cols[len(cols)-1] < system.DeliveryColumns {
				out = append(out, c)
			}
		}
	}
	switch len(out) {
	case 0:
		return nil
	case 1:
		return out[0]
	}
	return &expr.Logic{Op: expr.And, Operands: out}
}

// rejectFeed streams rejects on demand, in bounded memory.
func rejectFeed(rejects Rejects, from []rejectSource) schema.Feed {
	return func(ctx context.Context, yield func([]schema.Value) error) error {
		for _, r := range from {
			err := rejects.EachReject(ctx, r.d, func(x Reject) error {
				return yield(append(r.head[:len(r.head):len(r.head)],
					schema.IntValue(schema.TypeInt64, x.Line), schema.IntValue(schema.TypeInt64, x.ByteOffset),
					textOrNull(x.Column), schema.TextValue(x.Reason), schema.TextValue(x.Raw), schema.IntValue(schema.TypeInt64, x.RawBytes)))
			})
			if err != nil {
				return fmt.Errorf("read the rejects of delivery %s: %w", r.d.ID, err)
			}
		}
		return nil
	}
}

func textOrNull(s string) schema.Value {
	if s == "" {
		return schema.NullValue(schema.TypeVarchar)
	}
	return schema.TextValue(s)
}
