package studycmd

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/node/dictionary"
	"github.com/assaydb/assay/raft/tables"
)

// Dictionary returns "assay dictionary".
func Dictionary(term cli.Terminal, remote *cli.Remote) *cobra.Command {
	c := commands{term, remote}
	search := c.listing("search [WORD...]", "Find tables, columns and tests by name", run.search)
	search.Args = cobra.ArbitraryArgs

	var column string
	comment := c.leaf("comment TABLE TEXT", "Describe a table or a column", func(r run) error {
		return r.editEntry(func(e *tables.Entry) {
			if column == "" {
				e.Comment = r.args[1]
			} else {
				e.Columns[column] = r.args[1]
			}
		})
	})
	comment.Flags().StringVar(&column, "column", "", "describe this column")

	return cli.Group("dictionary", "Find out what the platform has", search, comment,
		c.leaf("open TABLE", "Show a table's entry to users who may read no rows",
			func(r run) error { return r.editEntry(func(e *tables.Entry) { e.Open = true }) }),
		c.leaf("close TABLE", "Show a table's entry only to its readers",
			func(r run) error { return r.editEntry(func(e *tables.Entry) { e.Open = false }) }),
	)
}

func (r run) editEntry(edit func(*tables.Entry)) error {
	entry, path := tables.Entry{Columns: map[string]string{}}, r.path("tables", "dictionary")
	if err := r.call(http.MethodGet, path, nil, &entry); err != nil {
		return err
	}
	edit(&entry)
	return r.call(http.MethodPut, path, entry, nil)
}

func (r run) search() error {
	var found struct{ Tables []dictionary.Table }
	path := "/v1/dictionary?q=" + url.QueryEscape(strings.Join(r.args, " "))
	if r.format == "json" {
		return r.show(path)
	}
	if err := r.call(http.MethodGet, path, nil, &found); err != nil {
		return err
	}

	var rows [][]any
	for _, t := range found.Tables {
		rows = append(rows, []any{t.Name, "table", t.Name, plain(t.Comment), "", plain(t.First), plain(t.Last)})
		for _, c := range t.Columns {
			rows = append(rows, []any{t.Name, "column", c.Name, plain(c.Comment), "", "", ""})
		}
		kind := "test"
		if t.Standard {
			kind = "standard test"
		}
		for _, x := range t.Tests {
			rows = append(rows,
				[]any{t.Name, kind, plain(x.Code), plain(x.Names...), plain(x.Units...), plain(x.First), plain(x.Last)})
		}
		if t.Problem != "" {
			fmt.Fprintf(r.Err, "warning: %s: %s\n", t.Name, t.Problem)
		}
	}
	return cli.PrintList(r.Terminal, r.format, rows, strings.Fields("table kind name description units from to"), asRow)
}
