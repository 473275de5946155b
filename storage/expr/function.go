package expr

import (
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/storage/errs"
)

// Volatility says for how long equal arguments give equal results.
type Volatility string

// The volatilities.
const (
	Immutable Volatility = "immutable" // for ever
	Stable    Volatility = "stable"    // within one query: depends on its time or its time zone
)

// NullRule says what a function makes of NULL arguments.
type NullRule string

// The rules.
const (
	NullStrict NullRule = "NULL if any argument is NULL"
	NullCustom NullRule = "see description"
)

// Function describes one entry of the function table, for documentation and for information_schema.
type Function struct {
	Name       string
	Family     string
	Signatures []string
	Doc        string
	NullRule   NullRule
	Volatility Volatility
}

// Description is an entry as the table gives it: with its other names.
type Description struct {
	Function
	Aliases  []string
	Internal bool // written by binding other calls, not by people
}

// function is an entry of the table: its description, how a call of it is bound, and how its rows are computed.
type function struct {
	Function
	aliases []string
	min     int
	max     int // -1: any number
	// bind returns the node for a call whose arity was checked: a Call with cast operands, or a rewriting into other nodes.
	bind func(f *function, args []Expr) (Expr, error)
	// row builds the computation of one row; nil for functions that are rewritten or have their own node.
	row func(c *Call, env *Env) (rowFunc, error)
}

// table is built once, on first use: an initializer would depend on itself, since functions are rewritten into others.
var table struct {
	once   sync.Once
	byName map[string]*function
	sorted []*function
}

func build() {
	families := [][]*function{
		compareFunctions(), arithmeticFunctions(), bitFunctions(), controlFunctions(), mathFunctions(), textFunctions(), textSearchFunctions(),
		textPartFunctions(), textSetFunctions(), patternFunctions(), timePartFunctions(), timeFunctions(), timeTextFunctions(), timePatternFunctions(), hashFunctions(), jsonFunctions(),
		subqueryFunctions(), intervalFunctions(),
	}
	table.byName = map[string]*function{}
	for _, family := range families {
		for _, f := range family {
			table.sorted = append(table.sorted, f)
			for _, name := range append([]string{f.Name}, f.aliases...) {
				if table.byName[name] != nil {
					panic("BUG: expr: two functions named " + name)
				}
				table.byName[name] = f
			}
		}
	}
	slices.SortFunc(table.sorted, func(a, b *function) int { return strings.Compare(a.Name, b.Name) })
}

func lookup(name string) *function {
	table.once.Do(build)
	return table.byName[name]
}

// Functions returns the descriptions of all functions, by name.
func Functions() []Description {
	table.once.Do(build)
	out := make([]Description, len(table.sorted))
	for i, f := range table.sorted {
		out[i] = Description{Function: f.Function, Aliases: slices.Clone(f.aliases), Internal: internal(f.Name)}
		out[i].Signatures = slices.Clone(f.Signatures)
	}
	return out
}

func internal(name string) bool {
	switch name {
	case "elapsed", "interval_add", "interval_part", "write date", "read date", "is time":
		return true
	}
	return name == "as_double" || name == "as_integer" || name == "one row" || name == "year_month"
}

// IsFunction reports whether the name, in any case, is in the function table.
func IsFunction(name string) bool { return lookup(strings.ToLower(name)) != nil }

// NewCall binds a call of a function or operator of the table: it chooses the overload for the argument types, inserts the
// implicit casts and computes the result type. Errors are errs.Meaning.
func NewCall(name string, args ...Expr) (Expr, error) {
	f := lookup(strings.ToLower(name))
	if f == nil {
		return nil, errs.New(errs.Meaning, "unknown-function", "there is no function %s", strings.ToUpper(name))
	}
	if len(args) < f.min || f.max >= 0 && len(args) > f.max {
		return nil, errs.New(errs.Meaning, "bad-arguments", "%s takes %s, not %d", strings.ToUpper(name), arity(f), len(args)).
			WithHint("write %s", strings.Join(f.Signatures, " or "))
	}
	e, err := bindCall(f, args)
	if err != nil {
		return nil, placed(name, f, args, err)
	}
	return notHuge(e)
}

// notHuge refuses an expression of more than MaxNodes nodes.
func notHuge(e Expr) (Expr, error) {
	if Size(e, MaxNodes) < MaxNodes {
		return e, nil
	}
	return nil, errs.New(errs.Limit, "too-deep", "the expression comes to more than %d steps, each use of an operand counted", MaxNodes).
		WithHint("compute its inner parts in a query in FROM")
}

func arity(f *function) string {
	switch {
	case f.max < 0:
		return "at least " + count(f.min)
	case f.min == f.max:
		return count(f.min)
	}
	return decimalText(f.min) + " to " + count(f.max)
}

func count(n int) string {
	if n == 1 {
		return "1 argument"
	}
	return decimalText(n) + " arguments"
}

// distance is the Levenshtein distance: the characters added, left out or replaced.
func distance(a, b []rune) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diag := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diag
			if a[i] != b[j] {
				cost++
			}
			diag = row[j+1]
			row[j+1] = min(cost, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
