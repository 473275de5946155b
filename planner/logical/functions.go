package logical

import (
	"cmp"
	_ "embed" // of the examples
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
)

// Function describes a function or an operator of SQL to people: SHOW FUNCTION STATUS, completion and the reference page are made of
// it.
type Function struct {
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

// Functions returns all functions, by kind and name. What only the planner writes is left out.
func Functions() []Function {
	var out []Function
	for _, f := range expr.Functions() {
		if f.Internal {
			continue
		}
		nulls := "NULL when an argument is"
		if f.NullRule != expr.NullStrict {
			nulls = "as described"
		}
		out = append(out, Function{Name: f.Name, Aliases: f.Aliases, Kind: f.Family, Signatures: f.Signatures, Nulls: nulls, Doc: f.Doc})
	}
	for _, d := range aggregate.Functions() {
		out = append(out, aggregated(d.Name, d.Aliases, d.Args, d.Doc))
	}
	for _, s := range shorthands() {
		out = append(out, aggregated(s.name, s.aliases, s.args, s.doc))
	}
	for _, d := range window.Functions() {
		out = append(out, Function{Name: d.Name, Kind: "window", Signatures: []string{d.Signature}, Nulls: "like other values", Doc: sentence(d.Doc)})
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
	slices.SortFunc(out, func(a, b Function) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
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

func aggregated(name string, aliases []string, args, doc string) Function {
	return Function{Name: name, Aliases: aliases, Kind: "aggregate", Signatures: []string{strings.ToUpper(name) + "(" + args + ")"}, Nulls: "left out", Doc: sentence(doc)}
}

func sentence(s string) string { return strings.ToUpper(s[:1]) + s[1:] + "." }

// functionNames lists every name that a call may have.
func functionNames() []string {
	var names []string
	for _, f := range Functions() {
		for _, n := range append([]string{f.Name}, f.Aliases...) {
			names = append(names, strings.ToLower(n))
		}
	}
	return names
}

// sessionFunctions are those that Binder.session answers.
func sessionFunctions() []Function {
	entry := func(name, doc string, aliases ...string) Function {
		return Function{Name: name, Aliases: aliases, Kind: "session", Signatures: []string{strings.ToUpper(name) + "()"}, Nulls: "-", Doc: doc}
	}
	return []Function{
		entry("connection_id", "Always 0: a session belongs to no connection."), entry("database", "The name of the database.", "schema"),
		entry("user", "The name of who asks.", "current_user", "session_user", "system_user"), entry("version", "The release of MySQL whose meaning is followed, then ours."),
	}
}

// forms are what has a grammar of its own and no entry in another table.
func forms() []Function {
	entry := func(name, signature, doc string, aliases ...string) Function {
		return Function{Name: name, Aliases: aliases, Kind: "syntax", Signatures: []string{signature}, Nulls: "as described", Doc: doc}
	}
	return []Function{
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
