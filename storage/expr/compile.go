package expr

import (
	"time"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// MaxDepth bounds the nesting of an expression, in the codec and in Compile.
const MaxDepth = 500

// MaxNodes bounds the size of expressions built by NewCall and NewCase. Some functions use an operand twice, so a short
// statement can expand exponentially where Share does not apply.
const MaxNodes = 1 << 16

// Env is the evaluation context of an expression. The zero value means UTC and no clock.
type Env struct {
	Zone *time.Location // for extracting fields from and formatting TIMESTAMPs; nil is UTC
	Now  int64          // the query's time, microseconds since 1970 UTC
	// NoDictionary disables the dictionary fast paths, for differential tests and assay_disable.
	NoDictionary bool
	// NoKernels likewise computes arithmetic, casts and functions by their row functions, where they have one.
	NoKernels bool
	// NoCheapTests likewise makes Simplify only fold.
	NoCheapTests bool
	// NoCommon likewise computes a repeated subexpression each time.
	NoCommon bool
	// Stop, if set, is polled every few rows by row functions; its error aborts the evaluation. Otherwise one batch of
	// expensive text functions could delay cancellation.
	Stop func() error
	// LargeBatches raises the text limit of a batch to 1 GiB, for callers that cannot retry with fewer rows.
	LargeBatches bool
	// Warnings receives the warnings of the rows that are evaluated; nil discards them.
	Warnings *Warnings
	// Steps is the budget of the statement that is being planned, or nil. Fold and Simplify charge it.
	Steps *steps.Budget

	speculation *speculation // shared by the nodes of one program
	inTry       bool

	failFast *bool // shared by a program's AND and OR nodes; see node_logic_errors.go
}

// Budget returns Steps. env may be nil.
func (env *Env) Budget() *steps.Budget {
	if env == nil {
		return nil
	}
	return env.Steps
}

// Program evaluates one expression over batches. It is not safe for concurrent use, and its results are valid only
// until the next call.
type Program struct {
	root node
	out  retyped
	typ  schema.Type
	sel  []int32
}

// node evaluates one subexpression for the listed rows (nil means all). The result has the batch's length and is
// undefined in other rows. Only a listed row may cause an error.
type node interface {
	eval(b *batch.Batch, rows []int32) (*batch.Vector, error)
}

// filterer is a node that can build a selection directly, without a vector of booleans.
type filterer interface {
	filter(b *batch.Batch, rows, dst []int32) ([]int32, error)
}

// Compile prepares e for evaluation in env (nil for UTC without a clock). Constant parts are folded first.
func Compile(e Expr, env *Env) (*Program, error) {
	if env == nil {
		env = &Env{}
	}
	if d := Depth(e); d > MaxDepth {
		return nil, errs.New(errs.Limit, "too-deep", "the expression is nested %d deep, more than %d", d, MaxDepth)
	}
	if HasQuotient(e) {
		e = Lowering{}.Value(e)
	}

	own := *env
	own.failFast, own.speculation = new(bool), &speculation{}
	folded := Simplify(e, env)
	if !env.NoDictionary {
		folded = Rewrite(folded, intoBranches)
	}
	root, err := compile(folded, &own)
	if err != nil {
		return nil, err
	}
	return &Program{root: withFewRows(folded, root, env), typ: e.Type()}, nil
}

// Type is the type of the results.
func (p *Program) Type() schema.Type { return p.typ }

// Eval evaluates the selected rows of b. The result has the batch's length and is undefined in other rows. It is valid
// until the next use of p and may alias b.
func (p *Program) Eval(b *batch.Batch) (*batch.Vector, error) {
	if b.NumSelected() == 0 {
		return batch.NewConst(schema.NullValue(p.typ), b.Len), nil
	}

	v, err := p.root.eval(b, b.Sel)
	if err != nil {
		return nil, err
	}
	if v.Type != p.typ {
		return p.out.of(v, p.typ), nil
	}
	return v, nil
}

// Filter returns the selected rows of b that satisfy the predicate p, in ascending order. The slice is valid until the
// next use of p.
func (p *Program) Filter(b *batch.Batch) ([]int32, error) {
	if b.NumSelected() == 0 {
		return p.sel[:0], nil
	}
	sel, err := p.filterRows(b, b.Sel, p.sel[:0])
	if err != nil {
		return nil, err
	}
	p.sel = sel
	if sel == nil {
		sel = []int32{} // nil would mean all rows
	}
	return sel, nil
}

// filterRows appends the listed rows that pass, bisecting when their text exceeds the batch limit.
func (p *Program) filterRows(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	out, err := filterNode(p.root, b, rows, dst)
	if !IsBatchTooLarge(err) || b.Len == 1 || len(rows) == 1 {
		return out, err
	}
	rows = kernel.SelectValid(nil, nil, rows, b.Len)
	half := len(rows) / 2
	if dst, err = p.filterRows(b, rows[:half], dst); err != nil {
		return nil, err
	}
	return p.filterRows(b, rows[half:], dst)
}

func filterNode(n node, b *batch.Batch, rows, dst []int32) ([]int32, error) {
	if f, ok := n.(filterer); ok {
		return f.filter(b, rows, dst)
	}
	v, err := n.eval(b, rows)
	if err != nil {
		return nil, err
	}
	return selectTrue(v, rows, dst), nil
}

func compile(e Expr, env *Env) (node, error) {
	if l, ok := e.(*Logic); ok && l.Op == Not {
		if simpler := Negated(l.Operands[0]); simpler != nil {
			return compile(simpler, env)
		}
	}

	if env.NoDictionary {
		return compileNode(e, env)
	}
	e = withDateText(e)
	n, err := compileByDay(e, env)
	if n == nil && err == nil {
		n, err = compileNode(e, env)
	}
	if err != nil {
		return nil, err
	}
	switch x := n.(type) {
	case *rowNode:
		n = newOperandDictNode(e, n, x.args, env)
	case *likeNode:
		n = newOperandDictNode(e, n, x.args, env)
	case *inNode:
		if x.texts != nil {
			n = newOperandDictNode(e, n, x.arg[:], env)
		}
	}
	return dictionaryNode(e, n, env), nil
}

func compileNode(e Expr, env *Env) (node, error) {
	switch x := e.(type) {
	case *Call:
		if isLet(x) {
			return compileLet(x, env)
		}
		if simpler := withoutEncoding(x); simpler != nil {
			return compileNode(simpler, env)
		}
		if fractionOp(x) != "" {
			return compileFractions(x, env)
		}
		if x.Name == conditionBitsName {
			return compileConditionBits(x, env)
		}
	case *Case, *Logic:
		if n, err := compileShared(e, env); n != nil || err != nil {
			return n, err
		}
	}

	switch x := e.(type) {
	case *Column:
		return columnNode(x.Index), nil
	case *Literal:
		return newLiteralNode(x.Value), nil
	case *Case:
		return compileCase(x, env)
	case *Logic:
		args, err := compileConditions(x.Operands, env)
		if err != nil {
			return nil, err
		}
		return withSwitch(x, newLogicNode(x, withIntervals(x, args, env), env), env)
	case *Call, *In, *Cast:
		if c, ok := e.(*Call); ok && c.Name == "try" {
			env = env.InTry()
		}
		args, err := compileAll(e.Args(), env)
		if err != nil {
			return nil, err
		}
		return compileOperator(e, args, env)
	}
	panic("BUG: expr: unknown node")
}

func compileAll(list []Expr, env *Env) ([]node, error) {
	out := make([]node, len(list))
	for i, e := range list {
		var err error
		if out[i], err = compile(e, env); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func compileOperator(e Expr, args []node, env *Env) (node, error) {
	switch x := e.(type) {
	case *In:
		return newInNode(x, args[0]), nil
	case *Cast:
		return newCastNode(x, args[0], env)
	case *Call:
		return compileCall(x, args, env)
	}
	panic("BUG: expr: unknown operator")
}

func compileCall(c *Call, args []node, env *Env) (node, error) {
	if op, ok := comparison(c.Name); ok {
		return newCompareNode(op, c, args), nil
	}

	switch c.Name {
	case sealedName:
		return newSealedNode(c, args, env)
	case "<=>":
		return &nullSafeNode{equal: newCompareNode(kernel.EQ, c, args)}, nil
	case "is null", "is not null", "is true", "is not true", "is false", "is not false":
		return &isNode{name: c.Name, arg: args[0]}, nil
	case "+", "-", "*", "/", "%", "div":
		if env.NoKernels {
			return newRowNode(c, args, true, arithmeticRow(c)), nil
		}
		return newArithmeticNode(c, args), nil
	}

	if f, t := dayPartOfCall(c), timePartOf(c.Name); f != nil || t != nil && len(c.Operands) == 1 {
		return newDatePartNode(c.Name, c.Typ, f, t, args[0], env), nil
	}
	if format, ok := dayFormat(c); ok && !env.NoKernels {
		return newDayTextNode(format, args[0], env), nil
	}
	if c.Name == "try" {
		return &tryNode{arg: args[0], typ: c.Typ, fixed: len(Columns(c)) == 0}, nil
	}

	f := lookup(c.Name)
	if f == nil || f.row == nil {
		return nil, errs.New(errs.Invalid, "bad-expression", "no function %q can be evaluated", c.Name)
	}

	row, err := f.row(c, env)
	if err != nil {
		return nil, err
	}
	if parsesDate(c.Name) {
		row = warnOfMismatch(c, row, env)
	}

	n := newRowNode(c, args, f.NullRule == NullStrict, withResultChecks(c, row, env))
	n.stop, n.maxTextBytes, n.r.noKernels = env.Stop, batchTextLimit(env), env.NoKernels
	if env.NoKernels {
		return n, nil
	}
	if len(resultChecks(c)) == 0 {
		n.cut = f.cut
	}
	return withKernel(c, n, env), nil
}

// withKernel returns a node that computes the call of n a column at a time, or n.
func withKernel(c *Call, n *rowNode, env *Env) node {
	switch args := n.args; {
	case c.Name == "like" && !env.NoDictionary:
		if like := newLikeNode(c, n); like != nil {
			return like
		}
	case c.Name == IsListed || c.Name == InCohort:
		return &listedNode{rowNode: n, cohort: c.Name == InCohort}
	case isMapped(c.Name):
		return &mappedNode{rowNode: n}
	case c.Name == SubjectKey:
		return &subjectKeyNode{rowNode: n}
	case c.Name == CanonicalIdentifier:
		return n.withColumnFunc(keepCanonical)
	case c.Name == "upper" || c.Name == "lower":
		return n.withColumnFunc(letterCaseKernel(c.Name == "upper"))
	case c.Name == "concat":
		n.concat = &concatenator{parts: make([]concatPart, len(args))}
		return n
	case c.Name == "length" || c.Name == "char_length":
		return n.withColumnFunc(lengthKernel(c.Name != "length"))
	case (c.Name == "least" || c.Name == "greatest") && c.Typ.Kind == schema.Varchar:
		return newTextExtremumNode(c, args, env)
	case (c.Name == "least" || c.Name == "greatest") &&
		c.Typ.Class() != schema.ClassBytes && c.Typ.Kind != schema.Uint64:
		return &extremumNode{args: args, typ: c.Typ, least: c.Name == "least"}
	case c.Name == "from_unixtime" || c.Name == "sec_to_time":
		return newSecondsNode(c, n)
	}
	if f := timeKernel(c, env); f != nil {
		return n.withColumnFunc(f)
	}
	return newNumberNode(c, n)
}

// columnNode is an input column.
type columnNode int

func (n columnNode) eval(b *batch.Batch, _ []int32) (*batch.Vector, error) { return b.Cols[n], nil }

// literalNode is a constant.
type literalNode struct {
	v   *batch.Vector
	out batch.Vector
}

// maxCopiedLiteral is the size beyond which all programs share the bytes of a constant, such as a cohort.
const maxCopiedLiteral = 1 << 12

func newLiteralNode(v schema.Value) *literalNode {
	if len(v.S) <= maxCopiedLiteral {
		return &literalNode{v: batch.NewConst(v, 1)}
	}
	shared := batch.NewConst(schema.Value{Type: v.Type}, 1)
	shared.Data, shared.Off[1] = unsafe.Slice(unsafe.StringData(v.S), len(v.S)), uint32(len(v.S))
	return &literalNode{v: shared}
}

func (n *literalNode) eval(b *batch.Batch, _ []int32) (*batch.Vector, error) {
	n.out = *n.v
	n.out.Len = b.Len
	return &n.out, nil
}
