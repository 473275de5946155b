package function

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
)

// Info documents an SQL function or operator for SHOW FUNCTION STATUS, completion and docs/functions.md.
type Info struct {
	Name       string // upper case
	Aliases    []string
	Kind       string // "text", "time", "aggregate", "window", ...
	Signatures []string
	Nulls      string // how it treats NULL
	Doc        string // a sentence
	Example    string // SQL; aggregates and window functions use the sample table of docs/functions.md
	Result     string
}

// exampleTexts has a line "NAME: SQL => result" for every function.
//
//go:embed examples.txt
var exampleTexts string

// supersets lists functions that accept more than the function they can replace. They have their own entries but are
// also listed as its aliases, where clients of SHOW FUNCTION STATUS look for them.
var supersets = map[string][]string{"STR_TO_DATE": {"DATE_PARSE"}, "UNIX_TIMESTAMP": {"EPOCH"}, "CHAR_LENGTH": {"LEN"}}

// All returns every public function, sorted by kind and name.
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

		out = append(out, Info{
			Name:       f.Name,
			Aliases:    f.Aliases,
			Kind:       f.Family,
			Signatures: f.Signatures,
			Nulls:      nulls,
			Doc:        f.Doc,
		})
	}

	for _, d := range aggregate.Functions() {
		out = append(out, aggregateInfo(d.Name, d.Aliases, d.Args, d.Doc))
	}

	for _, s := range shorthands() {
		out = append(out, aggregateInfo(s.name, s.aliases, s.args, s.doc))
	}

	for _, d := range window.Functions() {
		out = append(out, Info{
			Name:       d.Name,
			Kind:       "window",
			Signatures: []string{d.Signature},
			Nulls:      "like other values",
			Doc:        sentence(d.Doc),
		})
	}

	out = slices.Concat(out, randomFunction(), sessionFunctions(), resultFunctions(), syntaxForms(), dialectFunctions())
	texts := examples()
	for i := range out {
		out[i].Name = strings.ToUpper(out[i].Name)
		out[i].Example, out[i].Result = texts[out[i].Name][0], texts[out[i].Name][1]
		out[i].Aliases = slices.Concat(out[i].Aliases, supersets[out[i].Name])
		for k, a := range out[i].Aliases {
			out[i].Aliases[k] = strings.ToUpper(a)
		}
	}

	slices.SortFunc(out, func(a, b Info) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// examples maps each function name to its example and the expected result.
func examples() map[string][2]string {
	out := map[string][2]string{}
	for line := range strings.Lines(exampleTexts) {
		name, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		sql, result, _ := strings.Cut(rest, " => ")
		out[name] = [2]string{sql, result}
	}
	return out
}

func aggregateInfo(name string, aliases []string, args, doc string) Info {
	return Info{
		Name:       name,
		Aliases:    aliases,
		Kind:       "aggregate",
		Signatures: []string{strings.ToUpper(name) + "(" + args + ")"},
		Nulls:      "left out",
		Doc:        sentence(doc),
	}
}

func sentence(s string) string { return strings.ToUpper(s[:1]) + s[1:] + "." }

// functionNames lists all names and aliases in lower case.
func functionNames() []string {
	var names []string
	for _, f := range All() {
		for _, n := range append([]string{f.Name}, f.Aliases...) {
			names = append(names, strings.ToLower(n))
		}
	}
	return names
}

// IsBuiltIn reports whether a name, in lower case, is taken by a function that is not stored.
func IsBuiltIn(name string) bool {
	probe := &sqlparse.Call{Name: name, Args: make([]sqlparse.Expr, 2)}
	return expr.IsFunction(name) || builtInNames()[name] || IsAggregate(probe) || UnsupportedReason(name) != "" ||
		name == "datepart"
}

var builtInNames = sync.OnceValue(func() map[string]bool {
	names := map[string]bool{}
	for _, name := range functionNames() {
		names[name] = true
	}
	return names
})

func randomFunction() []Info {
	return []Info{{
		Name: "rand", Aliases: []string{"random"}, Kind: "math", Signatures: []string{"RAND()", "RAND(seed)"},
		Nulls: "as described",
		Doc:   "A random number from 0 to below 1 for each row. A seed repeats it while the stored files are the same.",
	}}
}

// sessionFunctions describes the functions that package bind evaluates from the session.
func sessionFunctions() []Info {
	entry := func(name, doc string, aliases ...string) Info {
		return Info{
			Name:       name,
			Aliases:    aliases,
			Kind:       "session",
			Signatures: []string{strings.ToUpper(name) + "()"},
			Nulls:      "-",
			Doc:        doc,
		}
	}
	return []Info{
		entry("connection_id", "The ID of the MySQL connection, for KILL; 0 over HTTP."),
		entry("current_role", "The user's roles, or NONE."),
		entry("database", "The name of the database.", "schema"),
		entry("user", "The name of the current user.", "current_user", "session_user", "system_user"),
		entry("version", "The MySQL release whose semantics Assay follows, plus a suffix."),
	}
}

// resultFunctions describes the functions of package reported.
func resultFunctions() []Info {
	entry := func(name, args, doc string) Info {
		signature := strings.ToUpper(name) + "(" + args + ")"
		return Info{Name: name, Kind: "laboratory", Signatures: []string{signature}, Nulls: "as described", Doc: doc}
	}
	return []Info{
		entry("as_reported", "column",
			"The result as text: its number with any comparison sign and without trailing zeros, or its word."),
		entry("certainly_above", "column, x",
			"Whether the result is a measurement above x, or a limit that allows only such values; NULL for a word."),
		entry("certainly_below", "column, x",
			"Whether the result is a measurement below x, or a limit that allows only such values; NULL for a word."),
		entry("limits_as", "column, method",
			"The result as a plain number. One below a limit x counts as x, x/2 or 0 if method is 'limit', 'half' or "+
				"'zero'. One above a limit x counts as x."),
	}
}

// syntaxForms describes the operators that have their own syntax and no entry in a function table.
func syntaxForms() []Info {
	entry := func(name, signature, doc string, aliases ...string) Info {
		return Info{
			Name:       name,
			Aliases:    aliases,
			Kind:       "syntax",
			Signatures: []string{signature},
			Nulls:      "as described",
			Doc:        doc,
		}
	}
	return []Info{
		entry("and", "a AND b", "Whether both are true; NULL when one is NULL and the other is not false."),
		entry("or", "a OR b", "Whether one is true; NULL when one is NULL and the other is not true."),
		entry("xor", "a XOR b", "Whether exactly one is true; NULL when one is."),
		entry("not", "NOT a", "Whether the condition is false; NULL when it is."),
		entry("in", "x [NOT] IN (a, b, ...)", "Whether the value is in the list, or among the rows of a query; NULL "+
			"when it is not and the list holds a NULL."),
		entry("grouping",
			"GROUPING(x)", "1 in the rows of ROLLUP and GROUPING SETS that aggregate over all x, else 0."),
		entry("case", "CASE [x] WHEN a THEN b ... [ELSE c] END",
			"The result for the first true condition, or for the first value that equals x."),
		entry("cast", "CAST(x AS type)",
			"The value in another type; an error for one that does not fit. x::type is the same.", "convert"),
		entry("try_cast", "TRY_CAST(x AS type)", "The value in another type; NULL for one that does not fit.",
			"safe_cast"),
		entry("||", "a || b", "String concatenation; NULL if either operand is."),
		entry("collate", "text COLLATE name",
			"The text, compared under a collation such as utf8mb4_0900_ai_ci. BINARY text compares it by bytes."),
		entry("ilike", "text [NOT] ILIKE pattern", "LIKE without regard to case."),
		entry("is distinct from", "a IS [NOT] DISTINCT FROM b",
			"Inequality in which NULL equals NULL and nothing else."),
		entry("at time zone", "timestamp AT TIME ZONE zone",
			"The wall clock of a time zone at an instant; NULL for an unknown zone."),
	}
}

// dialectFunctions describes the functions of other engines that have no built-in of the same name.
func dialectFunctions() []Info {
	entry := func(engine, name, doc string, signatures ...string) Info {
		kind := "with the meaning of " + engine
		return Info{Name: name, Kind: kind, Signatures: signatures, Nulls: "as described", Doc: doc}
	}
	out := []Info{
		entry("ClickHouse", "multiif", "The value after the first true condition.", multiIfSignature),
		entry("SQL Server", "datename", "A part of a date as text; months and weekdays by name.", "DATENAME(part, t)"),
		entry("SQL Server", "try_convert", "CONVERT(type, x, style), or NULL where that fails.",
			"TRY_"+convertSignature),
	}
	for name, overloads := range macros() {
		if expr.IsFunction(name) {
			continue
		}
		var signatures, bodies []string
		for _, m := range overloads {
			signatures = append(signatures, m.signature)
			bodies = append(bodies, m.body)
		}
		out = append(out, entry(overloads[0].engine, name, strings.Join(bodies, "; ")+".", signatures...))
	}
	return out
}
