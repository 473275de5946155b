package naming

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/schema"
)

// value describes what an expression may return.
type value struct {
	identifies  bool     // an identifier, or something computed from one
	mayIdentify bool     // nothing says what it is
	varies      bool     // it depends on a column
	constants   []string // sorted; those of the text that it may return, or from which alone it is computed
}

func either(values ...value) (out value) {
	for _, v := range values {
		out.identifies, out.mayIdentify = out.identifies || v.identifies, out.mayIdentify || v.mayIdentify
		out.varies = out.varies || v.varies
		out.constants = append(out.constants, v.constants...)
	}
	slices.Sort(out.constants)
	out.constants = slices.Compact(out.constants)
	return out
}

// identifierPattern matches 004117 and P17, but neither a limit such as 126 or 6.5 nor a date.
var identifierPattern = regexp.MustCompile(`^(\pL{1,4}[-_/]?\d[\pL\d]*|\d{4,}|.*\d{5,}.*)$`)

func lacksDigit(text string) bool { return !strings.ContainsFunc(text, unicode.IsDigit) }

// compare records the constants with which an identifier is compared. An empty text, % and 0 name nobody.
func (a *analysis) compare(x, y value) {
	namesSomebody := func(r rune) bool { return r != '0' && (unicode.IsLetter(r) || unicode.IsDigit(r)) }
	for _, pair := range [][2]value{{x, y}, {y, x}} {
		for _, constant := range pair[1].constants {
			isSure := pair[0].identifies && strings.ContainsFunc(constant, namesSomebody)
			if isSure || pair[0].mayIdentify && identifierPattern.MatchString(constant) {
				a.found = append(a.found, constant)
			}
		}
	}
}

// arguments has those of one call of a stored function, whose body is evaluated. It is nil for the text itself.
type arguments struct {
	byName map[string]value
	known  map[sqlparse.Expr]value
}

func (a *analysis) evaluateAll(list []sqlparse.Expr, args *arguments) (values []value) {
	for _, e := range list {
		values = append(values, a.evaluate(e, args))
	}
	return values
}

// evaluate describes an expression, and records the patients that it names.
func (a *analysis) evaluate(e sqlparse.Expr, args *arguments) value {
	known := a.known
	if args != nil {
		known = args.known
	}
	v, isKnown := known[e]
	if !isKnown {
		v = a.describe(e, args)
		known[e] = v
	}
	return v
}

func (a *analysis) describe(e sqlparse.Expr, args *arguments) value {
	switch e := e.(type) {
	case nil:
		return value{}
	case *sqlparse.Literal:
		if args != nil || e.Kind <= sqlparse.FalseLiteral {
			return value{}
		}
		return value{constants: []string{e.Text}}
	case *sqlparse.Param:
		return value{constants: a.text.Params[e.Name]}
	case *sqlparse.Variable:
		return value{constants: a.unnamed}
	case *sqlparse.Column:
		if args != nil {
			return args.byName[strings.ToLower(e.Name)]
		}
		return a.column(e)
	case *sqlparse.Cast:
		return a.evaluate(e.Operand, args)
	case *sqlparse.Tuple:
		return either(a.evaluateAll(e.Items, args)...)
	case *sqlparse.Subquery:
		if !e.Exists {
			return either(a.columnsOf(e.Query)...)
		}
	case *sqlparse.Case:
		operand := a.evaluate(e.Operand, args)
		a.compare(operand, either(a.evaluateAll(e.Whens, args)...))
		return either(append(a.evaluateAll(e.Thens, args), a.evaluate(e.Else, args))...)
	case *sqlparse.Call:
		return a.call(e, args)
	case *sqlparse.In:
		for _, item := range e.List {
			a.compareRows(a.row(e.Operand, args), a.row(item, args))
		}
		a.compareRows(a.row(e.Operand, args), a.columnsOf(e.Query))
	case *sqlparse.Quantified:
		a.compareRows(a.row(e.Operand, args), a.columnsOf(e.Query))
	case *sqlparse.Logic:
		a.evaluateAll(e.Operands, args)
	case *sqlparse.Not:
		a.evaluate(e.Operand, args)
	}
	return value{varies: true}
}

func (a *analysis) row(e sqlparse.Expr, args *arguments) []value {
	if tuple, ok := e.(*sqlparse.Tuple); ok {
		return a.evaluateAll(tuple.Items, args)
	}
	return []value{a.evaluate(e, args)}
}

func (a *analysis) compareRows(x, y []value) {
	if len(x) != len(y) {
		a.compare(either(x...), either(y...))
		return
	}
	for i := range x {
		a.compare(x[i], y[i])
	}
}

func (a *analysis) column(c *sqlparse.Column) value {
	v, exists := a.names[strings.ToLower(c.Name)]
	tables := a.tables[strings.ToLower(c.Table)]
	isPlain := func(t *schema.Table) bool { return !t.IsView() && t.Column(c.Name) >= 0 && !IsIdentifier(t, c.Name) }
	switch {
	case len(tables) == 1 && isPlain(tables[0]), !exists && strings.HasPrefix(c.Name, "_"):
		return value{varies: true}
	case !exists && a.lacksNames:
		return value{varies: len(a.unnamed) == 0, constants: a.unnamed}
	case !exists: // the subject may have had this name
		return value{mayIdentify: true, varies: true}
	case v.identifies:
		v.constants = nil
	}
	return v
}

// The functions that need a rule of their own, each between spaces.
const (
	comparisons = " = <> < <= > >= <=> ~ like ilike regexp rlike between strcmp field find_in_set nullif instr " +
		"locate position strpos contains starts_with startswith ends_with endswith regexp_like regexp_matches " +
		"regexp_instr json_contains json_overlaps json_search list_contains array_contains has equals " +
		sqlparse.MatchOperator + " " + sqlparse.MatchIgnoreOperator + " member of "
	// Their results do not tell patients apart.
	measures = " count count_if approx_count_distinct approx_distinct ndv uniq length char_length character_length " +
		"octet_length len % mod grouping isnull is null "
	choices        = " coalesce ifnull nvl greatest least "
	concatenations = " concat concat_ws || "
	picks          = " arg_min arg_max min_by max_by argmin argmax lag lead nth_value "
)

func isAmong(list, name string) bool { return strings.Contains(list, " "+name+" ") }

func (a *analysis) call(e *sqlparse.Call, args *arguments) value {
	operands := a.evaluateAll(e.Args, args)
	if result, isStored := a.inline(e, operands); isStored {
		return result
	}
	all := either(operands...)

	switch {
	case len(operands) == 0:
	case isAmong(comparisons, e.Name):
		for _, other := range e.Args[1:] {
			a.compareRows(a.row(e.Args[0], args), a.row(other, args))
		}
		if e.Name == "nullif" {
			return operands[0]
		}
		return value{varies: true}
	case isAmong(measures, e.Name), strings.HasPrefix(e.Name, "is "):
		return value{varies: true}
	case isAmong(choices, e.Name):
		return all
	case e.Name == "if":
		return either(operands[1:]...)
	case isAmong(picks, e.Name):
		return operands[0]
	case all.identifies && !isAmong(concatenations, e.Name): // as in REPLACE(patient, '004117', 'the case')
		a.compare(value{mayIdentify: true}, value{constants: all.constants})
	}

	if all.varies {
		all.constants = nil
	}
	return all
}

// maxInlined bounds the work for stored functions that call each other.
const maxInlined = 2000

// inline evaluates the body of a stored function. Its own constants are not the text's.
func (a *analysis) inline(e *sqlparse.Call, operands []value) (_ value, isStored bool) {
	if e.Operator || a.inlined >= maxInlined {
		return value{}, false
	}
	f, err := saved.FunctionIn(a.Snap, catalog.TableName(cmp.Or(e.Database, a.text.Database), e.Name))
	if f == nil || err != nil || len(f.Body.Parameters) != len(operands) {
		return value{}, false
	}
	body, _, err := sqlparse.ParseExpression(f.Body.Expression)
	if err != nil {
		return value{}, false
	}

	a.inlined++
	args := &arguments{map[string]value{}, map[sqlparse.Expr]value{}}
	for i, p := range f.Body.Parameters {
		args.byName[strings.ToLower(p.Name)] = operands[i]
	}
	return a.evaluate(body, args), true
}
