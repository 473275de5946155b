package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// A Tracer calls every function of an identifier Derived. TRIM(patient) still tells patients apart, whereas
// LENGTH(patient) is meant to put many into one group, so BareUses must know which functions are which. Any text that
// is not listed here may be either, as RIGHT(patient, 6) or REGEXP_REPLACE(patient, ...) is, and its rows decide.
var (
	// wholeFunctions keep all of their first operand.
	wholeFunctions = []string{
		expr.CollationKey, expr.WarnIf, "crc32", "hex", "lower", "ltrim", "md5", "reverse", "rtrim", "sha1", "sha2",
		"sha256", "sha512", "to_base64", "trim", "upper", "xxhash64",
	}
	// formatFunctions keep an identifier whose format the author knows, as a cast to a number does.
	formatFunctions = []string{"as_double", "as_integer"}
)

// maxBucketChars is the length up to which a part of an identifier is taken for a bucket, whatever the rows are.
const maxBucketChars = 2

// patientNumber says whether a value tells patients apart. The zero value does not.
type patientNumber struct {
	of        []somebody
	hasSource bool // it tells their sources apart too

	computed  bool // by a function, so that different identifiers may have become equal
	mixed     bool // some rows have another value, such as 'All others'
	formatted bool // its expression relies on the identifier's format, and would not work on _subject
	cut       bool // it may have so little of the identifier that it is meant as a bucket
}

func (p patientNumber) isBare() bool { return len(p.of) > 0 && !p.hasSource }

// with describes a value that contains two others.
func (p patientNumber) with(q patientNumber) patientNumber {
	return patientNumber{
		of: union(p.of, q.of), hasSource: p.hasSource || q.hasSource,
		computed: p.computed || q.computed, mixed: p.mixed || q.mixed, formatted: p.formatted || q.formatted,
		cut: p.cut || q.cut,
	}
}

// oneOf describes a value that is any of several, which are not always NULL.
func oneOf(choices []patientNumber) (out patientNumber) {
	allHaveSource := len(choices) > 0
	for _, c := range choices {
		allHaveSource = allHaveSource && c.hasSource
		if c.isBare() {
			out = out.with(c)
		} else {
			out.mixed = true
		}
	}
	out.hasSource = allHaveSource
	return out
}

// numberScope describes the input columns of a node.
type numberScope struct {
	columns []Column
	numbers []patientNumber
}

func (f *bareFinder) scopeOf(n logical.Node) (in numberScope) {
	for _, input := range n.Inputs() {
		in.columns = append(in.columns, f.Trace(input)...)
		in.numbers = append(in.numbers, f.numbers[input]...)
	}
	return in
}

// numbersOf describes the columns of a node whose inputs have been visited.
func (f *bareFinder) numbersOf(n logical.Node, in numberScope) []patientNumber {
	columns := f.Trace(n)
	out := make([]patientNumber, len(columns))
	switch n := n.(type) {
	case *logical.Project:
		for i, e := range n.Exprs {
			if n.Names[i] != markColumn { // the author has not grouped by it
				out[i] = f.number(e, in)
			}
		}
	case *logical.Aggregate:
		for i, e := range n.Keys {
			out[i] = f.number(e, in)
		}
	case *logical.Union:
		for i := range out {
			var choices []patientNumber
			for at := i; at < len(in.numbers); at += len(out) {
				if in.columns[at].Kind != Null {
					choices = append(choices, in.numbers[at])
				}
			}
			out[i] = oneOf(choices)
		}
	case *logical.Generate:
		copy(out[n.Generated():], in.numbers[n.Generated()-n.Shift():])
	default:
		copy(out, in.numbers)
	}

	for i, c := range columns {
		if c.Kind == Identifier || c.tellsSource() {
			out[i] = plainNumber(c)
		}
	}
	return out
}

func plainNumber(c Column) patientNumber {
	if c.Kind != Identifier {
		return patientNumber{hasSource: c.tellsSource()}
	}
	return patientNumber{of: c.of, hasSource: c.Keyed, mixed: c.Mixed}
}

func (f *bareFinder) number(e expr.Expr, in numberScope) (out patientNumber) {
	traced := f.expr(e, in.columns)
	if traced.Kind == Identifier || traced.tellsSource() {
		return plainNumber(traced)
	}

	switch e := e.(type) {
	case *expr.Column:
		return in.numbers[e.Index]
	case *expr.Cast:
		if e.To.IsText() || e.To.IsNumeric() {
			out = f.number(e.Operand, in)
			out.formatted = out.formatted || !e.To.IsText()
		}
	case *expr.Case:
		var choices []patientNumber
		for _, branch := range append(slices.Clip(e.Thens), e.Else) {
			if f.expr(branch, in.columns).Kind != Null {
				choices = append(choices, f.number(branch, in))
			}
		}
		out = oneOf(choices)
	case *expr.Call:
		out = f.numberOfCall(e, in)
	}
	out.computed = true
	return out
}

func (f *bareFinder) numberOfCall(e *expr.Call, in numberScope) (out patientNumber) {
	if value := expr.LetValue(e); value != nil {
		return f.number(expr.OpenLet(e, len(in.columns), ""), numberScope{
			append(slices.Clip(in.columns), f.expr(value, in.columns)),
			append(slices.Clip(in.numbers), f.number(value, in)),
		})
	}

	shifts := slices.Contains([]string{"+", "-", "*"}, e.Name) && len(e.Operands) == 2 &&
		slices.ContainsFunc(e.Operands, expr.IsConstant)
	switch {
	case slices.Contains(wholeFunctions, e.Name):
		return f.number(e.Operands[0], in)
	case slices.Contains(formatFunctions, e.Name):
		out = f.number(e.Operands[0], in)
		out.formatted = true
	case e.Name == "concat", e.Name == "concat_ws", shifts:
		for _, operand := range e.Operands {
			out = out.with(f.number(operand, in))
		}
		out.formatted = out.formatted || shifts
	case e.Typ.IsText() && len(e.Operands) > 0 && !isBucket(e):
		if whole := f.number(e.Operands[0], in); whole.isBare() {
			out = whole
			out.formatted, out.cut = true, true
		}
	}
	return out
}

// isBucket recognizes LEFT(patient, 1) and the like.
func isBucket(e *expr.Call) bool {
	endsInLength := e.Name == "left" || e.Name == "right" || e.Name == "substring" && len(e.Operands) == 3
	if !endsInLength {
		return false
	}
	length, ok := expr.Simplify(e.Operands[len(e.Operands)-1], &expr.Env{}).(*expr.Literal)
	return ok && length.Value.Type.IsInteger() && length.Value.I <= maxBucketChars
}
