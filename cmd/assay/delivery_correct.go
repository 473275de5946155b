package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/storage/plural"
)

func (dc deliveryCmd) correctCommand() *cobra.Command {
	var (
		format string
		texts  []string
	)
	cmd := &cobra.Command{
		Use:   "correct ID [LINE[:COLUMN]=VALUE]...",
		Short: "List the rejected lines that are still open, or correct their cells",
		Args:  cobra.MinimumNArgs(1),
		Long: `Without corrections, list the open lines with their faulty cells.

LINE=VALUE sets the faulty cell of a line, and LINE:COLUMN=VALUE any cell. Write the value as the
file would. The lines that then fit are loaded as one correction; the others stay open.`,
		Example: `  assay delivery correct ID
  assay delivery correct ID 17=4,20 23:taken=31.01.2025 --text '40=P7;12.01.2025;CRP;3,1'`,
	}
	cli.FormatFlag(cmd, &format)
	cmd.Flags().StringArrayVar(&texts, "text", nil, "LINE=TEXT replaces a whole line, such as one with too few cells")

	cmd.RunE = dc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		path := deliveryPath(args[0]) + "/corrections"
		edits, err := parseEdits(args[1:], texts)
		if err != nil {
			return err
		}
		if err := cli.CheckFormat(format); err != nil {
			return err
		}
		if len(edits) == 0 {
			rows, err := client.List[reject.Row](ctx, c, path)
			if err != nil {
				return err
			}
			return dc.printRows(format, rows)
		}

		var out ingest.Corrected
		if err := c.Call(ctx, http.MethodPost, path, map[string]any{"rows": edits}, &out); err != nil {
			return err
		}
		return dc.printCorrected(format, &out)
	})
	return cmd
}

func parseEdits(cells, texts []string) (edits []reject.Edit, _ error) {
	for i, arg := range slices.Concat(cells, texts) {
		where, value, ok := strings.Cut(arg, "=")
		number, column, named := strings.Cut(where, ":")
		line, err := strconv.ParseInt(number, 10, 64)
		if !ok || err != nil || named && i >= len(cells) {
			return nil, cli.Usagef("%q is not LINE=VALUE or LINE:COLUMN=VALUE", arg)
		}

		at := slices.IndexFunc(edits, func(e reject.Edit) bool { return e.Line == line })
		if at < 0 {
			at, edits = len(edits), append(edits, reject.Edit{Line: line, Cells: map[string]string{}})
		}
		switch edit := &edits[at]; {
		case i >= len(cells):
			edit.Text = &value
		case named:
			edit.Cells[column] = value
		default:
			edit.Value = &value
		}
	}
	return edits, nil
}

func (dc deliveryCmd) printRows(format string, rows []reject.Row) error {
	header := []string{"line", "column", "value", "reason"}
	return cli.PrintList(dc.term, format, rows, header, func(r reject.Row) []any {
		value := r.Text
		if i := slices.IndexFunc(r.Cells, func(c reject.Cell) bool { return c.Faulty }); i >= 0 {
			value = r.Cells[i].Value
		}
		return []any{r.Line, r.Column, fmt.Sprintf("%.100q", value), r.Reason}
	})
}

func (dc deliveryCmd) printCorrected(format string, out *ingest.Corrected) (err error) {
	if r := out.Receipt; r != nil && format != "json" {
		for _, w := range r.Warnings {
			fmt.Fprintln(dc.term.Err, w)
		}
		fmt.Fprintln(dc.term.Out, report.Summary(r))
	}
	if format == "json" {
		err = dc.term.PrintJSON(out)
	} else if len(out.Refused) > 0 {
		err = dc.printRows(format, out.Refused)
	}

	if n := len(out.Refused); err == nil && n > 0 {
		return fmt.Errorf("%s still %s not fit", plural.Count(n, "line"), plural.Pick(n, "does", "do"))
	}
	return err
}
