package bind

import (
	"strconv"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Past gives the tables as they were at a catalog index, or with byTime at a time in microseconds since 1970, and that index.
type Past func(at int64, byTime bool) (Tables, uint64, error)

// asOf binds a table as it was.
func (b *Binder) asOf(t *sqlparse.TableName) (logical.Node, *scope, error) {
	if b.Past == nil || b.version != 0 {
		return nil, nil, b.errorf(t.AsOf.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: AS OF here")
	}
	at, err := b.moment(t.AsOf)
	if err != nil {
		return nil, nil, err
	}
	tables, version, err := b.Past(at, t.AsOf.Time)
	if err != nil {
		return nil, nil, b.at(err, t.AsOf.Pos)
	}
	now := b.Tables
	b.Tables, b.version = tables, version
	defer func() { b.Tables, b.version = now, 0 }()
	then := *t
	then.AsOf = nil
	n, s, err := b.relation(&then)
	if e := errs.As(err); e != nil && e.Code == "unknown-table" {
		e.WithHint("there was none at catalog index %d", version)
	}
	return n, s, err
}

// moment is the constant behind AS OF: a catalog index, or microseconds since 1970.
func (b *Binder) moment(a *sqlparse.AsOf) (int64, error) {
	e, err := b.expr(clause{name: "AS OF", scope: &scope{}}, a.At)
	if err != nil {
		return 0, err
	}
	to := schema.TypeInt64
	if a.Time {
		to = schema.TypeTimestamp
	}
	if e, err = expr.NewCast(e, to, false); err != nil {
		return 0, b.at(err, a.At.Position())
	}
	l, ok := b.fold(e).(*expr.Literal)
	if !ok || l.Value.Null || !a.Time && l.Value.I < 1 {
		what := "VERSION AS OF needs a catalog index, which counts from 1"
		if a.Time {
			what = "TIMESTAMP AS OF needs a time"
		}
		return 0, b.errorf(a.At.Position(), errs.Meaning, "bad-as-of", 1210, "%s", what)
	}
	return l.Value.I, nil
}

// Rows are sampled by their place: the n-th of a segment is in when n times sampleStep, shifted by what is the segment's own, falls into the
// first part of a circle of sampleCircle places. So a share of every stretch of rows is taken, the same on every run and node.
const (
	sampleCircle = 1_000_003 // a prime
	sampleStep   = 618_035   // times 1.618 the circle
	positionRows = 1 << 40   // below it in schema.RowPositionID is the row, above it the segment's place in the scan
)

// sampled keeps a share of the rows of a table, below its masks.
func (b *Binder) sampled(n logical.Node, sample *sqlparse.Sample) (logical.Node, error) {
	if p, ok := n.(*logical.Project); ok {
		in, err := b.sampled(p.Input, sample)
		return &logical.Project{in, p.Exprs, p.Names}, err
	}
	s, ok := n.(*logical.Scan)
	if !ok {
		return nil, b.errorf(sample.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: TABLESAMPLE of what is not a table with rows of its own")
	}
	share, err := b.constant(sample.Percent)
	if err != nil {
		return nil, err
	}
	if share < 0 || share > 100 {
		return nil, b.errorf(sample.Percent.Position(), errs.Meaning, "bad-sample", 1210, "TABLESAMPLE takes a percentage from 0 to 100")
	}
	seed, err := b.constant(sample.Seed)
	if err != nil {
		return nil, err
	}
	segment := -1
	for i, id := range s.Columns {
		if id == schema.VirtualSegmentID {
			segment = i
		}
	}
	all := logical.Identity(s)
	position := &expr.Column{Index: s.Output, Name: "row position", Typ: schema.TypeInt64}
	s.Columns = append(s.Columns[:s.Output:s.Output], schema.RowPositionID)
	s.Output++
	cond, err := place(position, all.Exprs[segment], int64(seed)%sampleCircle)
	if err == nil {
		cond, err = expr.NewCall("<", cond, wholeNumber(int64(share/100*sampleCircle+0.5)))
	}
	all.Input = &logical.Filter{s, cond}
	return all, err
}

// place is where on the circle a row lies.
func place(position, segment expr.Expr, seed int64) (expr.Expr, error) {
	calls := []struct {
		name string
		with func() (expr.Expr, error)
	}{
		{"%", func() (expr.Expr, error) { return wholeNumber(positionRows), nil }},
		{"*", func() (expr.Expr, error) { return wholeNumber(sampleStep), nil }},
		{"+", func() (expr.Expr, error) { return expr.NewCall("crc32", segment) }},
		{"+", func() (expr.Expr, error) { return wholeNumber(seed * 381_967), nil }},
		{"%", func() (expr.Expr, error) { return wholeNumber(sampleCircle), nil }},
	}
	e := position
	for _, c := range calls {
		with, err := c.with()
		if err != nil {
			return nil, err
		}
		if e, err = expr.NewCall(c.name, e, with); err != nil {
			return nil, err
		}
	}
	return e, nil
}

func wholeNumber(n int64) expr.Expr {
	return &expr.Literal{Value: schema.IntValue(schema.TypeInt64, n)}
}

// constant is the number that a literal or a parameter stands for.
func (b *Binder) constant(e sqlparse.Expr) (float64, error) {
	x, err := b.expr(clause{name: "TABLESAMPLE", scope: &scope{}}, e)
	if err != nil {
		return 0, err
	}
	if l, ok := b.foldFully(x).(*expr.Literal); ok && !l.Value.Null {
		if f, err := strconv.ParseFloat(l.Value.String(), 64); err == nil {
			return f, nil
		}
	}
	return 0, b.errorf(e.Position(), errs.Meaning, "bad-sample", 1210, "TABLESAMPLE needs a number")
}
