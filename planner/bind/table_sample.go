package bind

import (
	"slices"
	"strconv"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// TABLESAMPLE is deterministic. It hashes row n of a segment to (n*sampleStep + offset) % sampleModulus, where the
// offset depends on the segment and the seed, and keeps the low end of that range. With offset 0, rows 0 to 5 hash to
// 0%, 62%, 24%, 85%, 47% and 9% of the range, so a 10% sample has rows 0 and 5. Every run of rows is sampled evenly,
// and the sample is the same on every node until segments are merged.
const (
	sampleModulus = 1_000_003 // a prime
	sampleStep    = 618_035   // the modulus divided by the golden ratio
	positionRows  = 1 << 40   // a row position is segment*positionRows + row
)

// applySample adds the TABLESAMPLE filter to a scan, below its column masks.
func (b *tableBinder) applySample(n logical.Node, sample *sqlparse.Sample) (logical.Node, error) {
	if p, ok := n.(*logical.Project); ok {
		in, err := b.applySample(p.Input, sample)
		return &logical.Project{Input: in, Exprs: p.Exprs, Names: p.Names}, err
	}

	if v, ok := n.(*logical.Values); ok && v.Temporary != nil {
		return nil, b.report.Errorf(sample.Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: TABLESAMPLE on a temporary table").WithHint("write WHERE RAND() < 0.1")
	}
	s, ok := n.(*logical.Scan)
	if !ok {
		return nil, b.report.Errorf(sample.Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: TABLESAMPLE on a view, a system table, or a table whose row policy has a list")
	}
	if s.RowFilter != nil {
		return nil, b.report.Errorf(sample.Pos, errs.Denied, "partly-visible", 1142,
			"TABLESAMPLE picks rows by position, which would reveal the rows of %q that you may not see", s.Table.Name).
			WithHint("sample by value, as in WHERE CRC32(id) %% 100 < 10")
	}

	percent, err := b.sampleArgument(sample.Percent)
	if err != nil {
		return nil, err
	}
	if percent < 0 || percent > 100 {
		return nil, b.report.Errorf(sample.Percent.Position(), errs.Meaning, "bad-sample", 1210,
			"TABLESAMPLE takes a percentage from 0 to 100")
	}

	seed, err := b.sampleArgument(sample.Seed)
	if err != nil {
		return nil, err
	}

	segment := slices.Index(s.Columns, schema.VirtualSegmentID)
	all := logical.Identity(s)
	position := &expr.Column{Index: s.Output, Name: "row position", Typ: schema.TypeInt64}
	s.Columns = append(s.Columns[:s.Output:s.Output], schema.RowPositionID)
	s.Output++
	cond, err := sampleHash(position, all.Exprs[segment], int64(seed)%sampleModulus)
	if err == nil {
		cond, err = expr.NewCall("<", cond, literal.Int(int64(percent/100*sampleModulus+0.5)))
	}
	all.Input = &logical.Filter{Input: s, Cond: cond}
	return all, err
}

// sampleHash builds the expression that hashes a row's position.
func sampleHash(position, segment expr.Expr, seed int64) (expr.Expr, error) {
	segmentHash, err := expr.NewCall("crc32", segment)
	if err != nil {
		return nil, err
	}

	calls := []struct {
		name    string
		operand expr.Expr
	}{
		{"%", literal.Int(positionRows)},
		{"*", literal.Int(sampleStep)},
		{"+", segmentHash},
		{"+", literal.Int(seed * 381_967)},
		{"%", literal.Int(sampleModulus)},
	}
	e := position
	for _, c := range calls {
		if e, err = expr.NewCall(c.name, e, c.operand); err != nil {
			return nil, err
		}
	}
	return e, nil
}

// sampleArgument evaluates the percentage or the seed.
func (b *tableBinder) sampleArgument(e sqlparse.Expr) (float64, error) {
	x, err := b.bindExpr(clause{name: "TABLESAMPLE", scope: &scope{}}, e)
	if err != nil {
		return 0, err
	}
	if l, ok := b.foldToLiteral(x).(*expr.Literal); ok && !l.Value.Null {
		if f, err := strconv.ParseFloat(l.Value.String(), 64); err == nil {
			return f, nil
		}
	}
	return 0, b.report.Errorf(e.Position(), errs.Meaning, "bad-sample", 1210, "TABLESAMPLE needs a number")
}
