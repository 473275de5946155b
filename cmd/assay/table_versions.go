package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/storage/schema"
)

func (tc tableCmd) versionsCommand() *cobra.Command {
	var req keys.VersionsRequest
	var format string
	cmd := &cobra.Command{
		Use:     "versions TABLE KEY...",
		Short:   "List the versions of one result, the latest first",
		Example: "  assay table versions labs R1051 --source H0042",
		Args:    cobra.MinimumNArgs(2),
	}
	cmd.Flags().StringVar(&req.Source, "source", "", "source that sent the result")
	cli.FormatFlag(cmd, &format)

	cmd.RunE = tc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		var found keys.Versions
		req.Key = args[1:]
		if err := c.Call(ctx, http.MethodPost, tablePath(args[0])+"/versions", req, &found); err != nil {
			return err
		}
		header := slices.Concat([]string{"state", "period"}, found.Columns, []string{"delivery"})
		return cli.PrintList(tc.term, format, found.Versions, header, func(v supersede.Version) []any {
			row := []any{v.State, v.Period}
			for _, cell := range v.Values {
				row = append(row, *cmp.Or(cell, new("NULL")))
			}
			return append(row, v.Delivery)
		})
	})
	return cmd
}

func (t tableOutput) printKey(w io.Writer) {
	if t.Key == nil {
		return
	}
	fmt.Fprintf(w, "key %s", strings.Join(t.Key.Columns, ", "))
	if status := t.Key.Withdrawn; status != nil {
		fmt.Fprintf(w, "; withdrawn when %s is %s", status.Column, strings.Join(status.Values, " or "))
	}
	if t.Key.Reach == schema.ReachAll {
		fmt.Fprintln(w, "; reach all periods")
	} else {
		fmt.Fprintf(w, "; reach %d periods\n", t.Key.Reach)
	}
}
