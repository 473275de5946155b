package function

import (
	"cmp"
	_ "embed" // of the examples
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
)

// Info describes a function or an operator of SQL to people: SHOW FUNCTION STATUS, completion and the reference page are made of
// it.
type Info struct {
	Name       string // upper case
	Aliases    []string
	Kind       string // "text", "time", "aggregate", "window", ...
	Signatures []string
	Nulls      string // what it makes of NULL
	Doc        string // a sentence
	Example    string // SQL; those of aggregates and window functions are over the table that the reference page shows
	Answer     string
}

// exampleTexts has a line "NAME: SQL => answer" for every function.
//
//go:embed examples.txt
var exampleTexts string

// supersets have entries of their own because they take more than the function that they can stand for. They are also
// listed as its aliases, where clients of SHOW FUNCTION STATUS look for them.
var supersets = map[string][]string{"STR_TO_DATE": {"DATE_PARSE"}, "UNIX_TIMESTAMP": {"EPOCH"}, "CHAR_LENGTH": {"LEN"}}

// All returns all functions, by kind and name. What only the planner writes is left out.
func All() []Info {
	var out []Info
	for _, f := range expr.Functions() {
		if f.Internal {
			continue
		}
		nulls := "NULL when an argument is"
		if f.NullRule != expr.NullStrict {
			nulls = "as described"
		}
		out = append(out, Info{Name: f.Name, Aliases: f.Aliases, Kind: f.Family, Signatures: f.Signatures, Nulls: nulls, Doc: f.Doc})
	}
	for _, d := range aggregate.Functions() {
		out = append(out, aggregated(d.Name, d.Aliases, d.Args, d.Doc))
	}
	for _, s := range Shorthands() {
		out = append(out, aggregated(s.Name, s.Aliases, s.Args, s.doc))
	}
	for _, d := range window.Functions() {
		out = append(out, Info{Name: d.Name, Kind: "window", Signatures: []string{d.Signature}, Nulls: "like other values", Doc: sentence(d.Doc)})
	}
	out = slices.Concat(out, sessionFunctions(), forms(), dialectFunctions())
	texts := examples()
	for i := range out {
		out[i].Name = strings.ToUpper(out[i].Name)
		out[i].Example, out[i].Answer = texts[out[i].Name][0], texts[out[i].Name][1]
		out[i].Aliases = slices.Concat(out[i].Aliases, supersets[out[i].Name])
		for k, a := range out[i].Aliases {
			out[i].Aliases[k] = strings.ToUpper(a)
		}
	}
	slices.SortFunc(out, func(a, b Info) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return out
}

// examples are by name: SQL and its answer.
func examples() map[string][2]string {
	out := map[string][2]string{}
	for line := range strings.Lines(exampleTexts) {
		name, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		sql, answer, _ := strings.Cut(rest, " => ")
		out[name] = [2]string{sql, answer}
	}
	return out
}

func aggregated(name string, aliases []string, args, doc string) Info {
	return Info{Name: name, Aliases: aliases, Kind: "aggregate", Signatures: []string{strings.ToUpper(name) + "(" + args + ")"}, Nulls: "left out", Doc: sentence(doc)}
}

func sentence(s string) string { return strings.ToUpper(s[:1]) + s[1:] + "." }

// FunctionNames lists every name that a call may have.
func FunctionNames() []string {
	var names []string
	for _, f := range All() {
		for _, n := range append([]string{f.Name}, f.Aliases...) {
			names = append(names, strings.ToLower(n))
		}
	}
	return names
}

// sessionFunctions are those that Binder.session answers.
func sessionFunctions() []Info {
	entry := func(name, doc string, aliases ...string) Info {
		return Info{Name: name, Aliases: aliases, Kind: "session", Signatures: []string{strings.ToUpper(name) + "()"}, Nulls: "-", Doc: doc}
	}
	return []Info{
		entry("connection_id", "Always 0: a session belongs to no connection."), entry("database", "The name of the database.", "schema"),
		entry("user", "The name of who asks.", "current_user", "session_user", "system_user"), entry("version", "The release of MySQL whose meaning is followed, then ours."),
	}
}

// forms are what has a grammar of its own and no entry in another table.
func forms() []Info {
	entry := func(name, signature, doc string, aliases ...string) Info {
		return Info{Name: name, Aliases: aliases, Kind: "syntax", Signatures: []string{signature}, Nulls: "as described", Doc: doc}
	}
	return []Info{
		entry("and", "a AND b", "Whether both are true; NULL when one is NULL and the other is not false."),
		entry("or", "a OR b", "Whether one is true; NULL when one is NULL and the other is not true."),
		entry("xor", "a XOR b", "Whether exactly one is true; NULL when one is."),
		entry("not", "NOT a", "Whether the condition is false; NULL when it is."),
		entry("in", "x [NOT] IN (a, b, ...)", "Whether the value is in the list, or among the rows of a query; NULL when it is not and the list holds a NULL."),
		entry("grouping", "GROUPING(x)", "1 in the rows of ROLLUP and GROUPING SETS that sum up over all x, else 0."),
		entry("case", "CASE [x] WHEN a THEN b ... [ELSE c] END", "What follows the first condition that is true, or the first value that equals x."),
		entry("cast", "CAST(x AS type)", "The value in another type; an error for one that does not fit. x::type is the same.", "convert"),
		entry("try_cast", "TRY_CAST(x AS type)", "The value in another type; NULL for one that does not fit.", "safe_cast"),
		entry("||", "a || b", "The texts one after the other; NULL when one is."),
		entry("ilike", "text [NOT] ILIKE pattern", "LIKE without regard to case."),
		entry("is distinct from", "a IS [NOT] DISTINCT FROM b", "Inequality in which NULL equals NULL and nothing else."),
		entry("at time zone", "timestamp AT TIME ZONE zone", "The wall clock of a time zone at an instant; NULL for an unknown zone."),
	}
}

//go:embed macros.txt
var macroText string

// macro is a function of another engine, defined in SQL. Rules, pruning and other nodes see only its expansion.
type macro struct {
	engine, Signature, Body string
	Params                  []string
}

// Macros returns the overloads by their name in lower case.
var Macros = sync.OnceValue(func() map[string][]macro {
	out, engine := map[string][]macro{}, ""
	for line := range strings.SplitSeq(macroText, "\n") {
		if strings.HasPrefix(line, "[") {
			engine = strings.Trim(line, "[]")
		} else if signature, body, ok := strings.Cut(line, " = "); ok {
			words := strings.FieldsFunc(strings.ToLower(signature), func(r rune) bool { return strings.ContainsRune("(, )", r) })
			out[words[0]] = append(out[words[0]], macro{engine, signature, body, words[1:]})
		}
	}
	return out
})

// dialectFunctions describes the functions of other engines whose names the function table does not have.
func dialectFunctions() []Info {
	entry := func(engine, name, doc string, signatures ...string) Info {
		kind := "with the meaning of " + engine
		return Info{Name: name, Kind: kind, Signatures: signatures, Nulls: "as described", Doc: doc}
	}
	out := []Info{
		entry("ClickHouse", "multiif", "The value after the first true condition.", MultiIfSignature),
		entry("SQL Server", "datename", "A part of a date as text; months and weekdays by name.", "DATENAME(part, t)"),
		entry("SQL Server", "try_convert", "CONVERT(type, x, style), or NULL where that fails.", "TRY_"+ConvertSignature),
	}
	for name, overloads := range Macros() {
		if expr.IsFunction(name) {
			continue
		}
		var signatures, bodies []string
		for _, m := range overloads {
			signatures, bodies = append(signatures, m.Signature), append(bodies, m.Body)
		}
		out = append(out, entry(overloads[0].engine, name, strings.Join(bodies, "; ")+".", signatures...))
	}
	return out
}

const MultiIfSignature = "multiIf(condition, value, ..., otherwise)"

const ConvertSignature = "CONVERT(type, x, style)"

// shorthand is an aggregate that others make up: the binder puts what it stands for in its place, so that it merges, spills and
// takes DISTINCT, FILTER and OVER as those do.
type shorthand struct {
	Name, Args, doc string
	Aliases         []string
	Values          int // arguments it takes
	Write           func(w Writer, x []sqlparse.Expr) sqlparse.Expr
}

func Shorthands() []shorthand {
	return []shorthand{
		{"bool_and", "condition", "whether the condition is true in every row where it is not NULL", []string{"every", "logical_and"}, 1, func(w Writer, x []sqlparse.Expr) sqlparse.Expr { return w.Aggregate("min", w.truth(x[0])) }},
		{"bool_or", "condition", "whether the condition is true in any row", []string{"logical_or"}, 1, func(w Writer, x []sqlparse.Expr) sqlparse.Expr { return w.Aggregate("max", w.truth(x[0])) }},
		{"count_if", "condition", "number of rows for which the condition is true", []string{"countif"}, 1, func(w Writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.Aggregate("count", &sqlparse.Case{Pos: w.Pos, Whens: x, Thens: []sqlparse.Expr{w.Literal("1", sqlparse.IntegerLiteral)}})
		}},
		{"geometric_mean", "x", "geometric mean of positive numbers", []string{"geomean"}, 1, func(w Writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.CallX("exp", w.Aggregate("avg", w.CallX("ln", x[0])))
		}},
		{"json_arrayagg", "x", "the values, NULLs too, as a JSON array, ascending unless ORDER BY says otherwise", []string{"array_agg"}, 1, func(w Writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.json("[", w.CallX("to_json", x[0]), x[0], "]")
		}},
		{"json_objectagg", "key, value", "the pairs as a JSON object in the order of the keys", nil, 2, func(w Writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.json("{", w.CallX("json_member", x...), x[0], "}")
		}},
	}
}

// Writer writes expressions that stand where a call stood.
type Writer struct{ *sqlparse.Call }

func (w Writer) Literal(text string, kind sqlparse.LiteralKind) sqlparse.Expr {
	return &sqlparse.Literal{Pos: w.Pos, Kind: kind, Text: text}
}

func (w Writer) CallX(name string, args ...sqlparse.Expr) sqlparse.Expr {
	return &sqlparse.Call{Pos: w.Pos, Name: name, Args: args}
}

// Aggregate writes an aggregate with all the clauses of the call.
func (w Writer) Aggregate(name string, args ...sqlparse.Expr) *sqlparse.Call {
	out := *w.Call
	out.Name, out.Args = name, args
	return &out
}

// truth makes a condition of any value, NULL of NULL.
func (w Writer) truth(x sqlparse.Expr) sqlparse.Expr {
	p := x.Position()
	return &sqlparse.Not{Pos: p, Operand: &sqlparse.Not{Pos: p, Operand: x}}
}

// json joins texts between two brackets.
func (w Writer) json(open string, text, by sqlparse.Expr, end string) sqlparse.Expr {
	list, comma := w.Aggregate("group_concat", text), ", "
	if list.Separator = &comma; len(list.OrderBy) == 0 {
		list.OrderBy = []sqlparse.OrderItem{{Expr: by}}
	}
	joined := w.CallX("concat", w.Literal(open, sqlparse.StringLiteral), list, w.Literal(end, sqlparse.StringLiteral))
	return &sqlparse.Cast{Pos: w.Pos, Operand: joined, Type: "JSON"}
}
