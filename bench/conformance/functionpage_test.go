package conformance_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner/bind/function"
)

// examples is the table that the examples of aggregates and window functions are over.
var examples = conformance.Table{
	Name:    "results",
	Columns: []string{"id INT", "test VARCHAR", "value INT", "sex VARCHAR"},
	Rows:    []string{"1,Glucose,98,F", "2,Glucose,141,M", "3,Glucose,105,F", "4,Sodium,139,F", "5,Sodium,,M"},
}

const (
	pagePath     = "../../docs/functions.md"
	examplesPath = "../../planner/bind/function/examples.txt"
)

// TestFunctionPage runs every function's example and checks the reference page against the function table. -fill
// regenerates both.
func TestFunctionPage(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	if err := a.Create(t.Context(), examples); err != nil {
		t.Fatal(err)
	}

	functions := function.All()
	var lines strings.Builder
	for i, f := range functions {
		if f.Example == "" {
			t.Errorf("%s has no example", f.Name)
			continue
		}
		got := exampleAnswer(t, a, f)
		if got != f.Result && !*fill {
			t.Errorf("%s gives %s, the table says %s", f.Example, got, f.Result)
		}
		functions[i].Result = got
		fmt.Fprintf(&lines, "%s: %s => %s\n", f.Name, f.Example, got)
	}

	page := functionPage(functions)
	if *fill {
		for path, text := range map[string]string{pagePath: page, examplesPath: lines.String()} {
			if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		return
	}
	if have, err := os.ReadFile(pagePath); err != nil || !bytes.Equal(have, []byte(page)) {
		t.Errorf("docs/functions.md is not what the table of functions says (%v): run make functions", err)
	}
}

// exampleAnswer is the value of an example, or the values of a window function for all rows.
func exampleAnswer(t *testing.T, e conformance.Engine, f function.Info) string {
	t.Helper()
	sql := "SELECT " + f.Example
	if strings.HasPrefix(f.Example, "SELECT") {
		sql = f.Example
	}

	switch f.Kind {
	case "aggregate":
		sql += " FROM results"
	case "window":
		sql += " FROM results ORDER BY id"
	}

	rows, err := e.Query(t.Context(), sql)
	if err != nil {
		return "error: " + err.Error()
	}
	return strings.Join(conformance.Render(rows, false, false), ", ")
}

// functionPage writes the reference in Markdown, a table for each kind.
func functionPage(functions []function.Info) string {
	var b strings.Builder
	b.WriteString(`# Functions and operators

Made from the table that SHOW FUNCTION STATUS shows, by ` + "`make functions`" +
		`; a test runs every example. Names may be written in any case. The functions of a group are NULL when one of their
arguments is, unless the description says otherwise; aggregates leave NULLs out. Where a meaning departs from MySQL 8, docs/mysql.md says so.

The examples of aggregates and window functions are over these rows, a window function's answers in the order of the id:

`)
	var names, rule []string
	for _, c := range examples.Columns {
		name, _, _ := strings.Cut(c, " ")
		names, rule = append(names, name), append(rule, "---")
	}

	row := func(cells ...string) { fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | ")) }
	row(names...)
	row(rule...)
	for _, r := range examples.Rows {
		row(strings.Split(strings.ReplaceAll(r, ",,", ",NULL,"), ",")...)
	}

	kind := ""
	for _, f := range functions {
		if f.Kind != kind {
			kind = f.Kind
			fmt.Fprintf(&b, "\n## %s\n\n", strings.Replace(strings.ToUpper(kind[:1])+kind[1:], "Json", "JSON", 1))
			row("function", "what it gives", "example", "answer")
			row("---", "---", "---", "---")
		}
		row(code(f.Signatures...)+otherNames(f), f.Doc, code(f.Example), code(f.Result))
	}
	return b.String()
}

func otherNames(f function.Info) string {
	if len(f.Aliases) == 0 {
		return ""
	}
	return "<br>also " + strings.Join(f.Aliases, ", ")
}

// code quotes texts for a cell.
func code(texts ...string) string {
	out := make([]string, len(texts))
	for i, s := range texts {
		out[i] = "`" + strings.ReplaceAll(s, "|", `\|`) + "`"
	}
	return strings.Join(out, "<br>")
}
