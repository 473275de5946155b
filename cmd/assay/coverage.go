package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// coverageCmd implements "assay coverage".
type coverageCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (cc coverageCmd) command() *cobra.Command {
	filter := map[string]*string{
		"table":  new(string),
		"source": new(string),
		"period": new(string),
		"state":  new(string),
	}
	cmd := &cobra.Command{
		Use:   "coverage",
		Short: "Show which deliveries are loaded, missing, late, held or have rejects",
		Args:  cobra.NoArgs,
		Long: `Show every slot that has a delivery or is expected (see assay coverage expect).

States: expected, missing, held, loaded.
Marks: late, with_rejects, superseded, unexpected, held, declined, unusual.`,
		Example: `  assay coverage --table labs --state missing
  assay coverage --period 2025-01 -o json`,
	}
	cmd.AddCommand(cc.gridCommand(), cc.expectCommand())
	format := csvFormatFlag(cmd)
	cmd.Flags().StringVarP(filter["table"], "table", "t", "", "filter by table (default all tables with expectations)")
	cmd.Flags().StringVar(filter["source"], "source", "", "filter by source")
	cmd.Flags().StringVar(filter["period"], "period", "", "filter by period")
	cmd.Flags().StringVar(filter["state"], "state", "", "filter by state or mark")

	cmd.RunE = cc.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		v := url.Values{}
		for name, text := range filter {
			if *text != "" {
				v.Set(name, *text)
			}
		}

		all, err := client.ListWhere[coverage.Slot](ctx, c, "/v1/coverage", v)
		if err != nil {
			return err
		}

		if err := cc.printSlots(*format, all); err != nil {
			return err
		}
		return cc.warnIfPartial(ctx, c, *filter["table"])
	})
	return cmd
}

func (cc coverageCmd) printSlots(format string, all []coverage.Slot) error {
	header := []string{"table", "period", "source", "state", "marks", "rows", "rejected", "due", "loaded"}
	if format == "csv" {
		lines := [][]string{header}
		for _, s := range all {
			lines = append(lines, []string{
				s.Table, s.Period, s.Source, s.State, strings.Join(s.Marks, " "), fmt.Sprint(s.Rows),
				fmt.Sprint(s.Rejected), timeCell(s.Due), timeCell(s.Loaded),
			})
		}
		return spreadsheet.WriteCSV(cc.term.Out, lines)
	}

	err := cli.PrintList(cc.term, format, all, header, func(s coverage.Slot) []any {
		if s.Due != nil { // a file is late from that midnight, so the day before is its last
			s.Due = new(s.Due.AddDate(0, 0, -1))
		}
		return []any{
			s.Table, s.Period, s.Source, s.State, strings.Join(s.Marks, ","), s.Rows, s.Rejected, dateText(s.Due),
			dateText(s.Loaded),
		}
	})
	if err == nil && format == "table" {
		fmt.Fprintln(cc.term.Err, coverageSummary(all))
	}
	return err
}

func timeCell(at *time.Time) string {
	if at == nil {
		return ""
	}
	return at.UTC().Format(time.RFC3339)
}

func (cc coverageCmd) warnIfPartial(ctx context.Context, c *client.Client, table string) error {
	var page api.Page[coverage.Slot]
	err := c.Call(ctx, http.MethodGet, "/v1/coverage?limit=1&table="+url.QueryEscape(table), nil, &page)
	if page.Partial {
		fmt.Fprintln(cc.term.Err, "note: this covers only the sources that you load, or of which you see every row")
	}
	return err
}

// coverageSummary counts by state and mark.
func coverageSummary(all []coverage.Slot) string {
	count := map[string]int{}
	for _, s := range all {
		count[s.State]++
		for _, m := range s.Marks {
			if m != "held" {
				count[m]++
			}
		}
	}

	text := plural.Count(len(all), "slot")
	for _, name := range []string{
		"loaded", "missing", "expected", "held", "late", "with_rejects", "superseded", "unexpected", "unusual",
	} {
		if n := count[name]; n > 0 {
			text += fmt.Sprintf(", %d %s", n, strings.ReplaceAll(name, "_", " "))
		}
	}
	return text
}
