package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/compact"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
	"github.com/spf13/cobra"
)

func (tc tableCmd) compactCommand() *cobra.Command {
	var wait bool
	var format string
	cmd := &cobra.Command{
		Use:   "compact TABLE",
		Short: "Merge a table's small segments now",
		Args:  cobra.ExactArgs(1),
		Long: `Merge a table's small segments within each partition, ordered by the sort key. Query results do not
change. Replaced segments are retained as long as history is.

Without --wait, print the job ID for use with 'assay job watch'.`,
	}
	cmd.Flags().BoolVar(&wait, "wait", false, "wait for compaction to finish and print a summary")
	cli.FormatFlag(cmd, &format)

	cmd.RunE = tc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		var j client.Job
		if err := c.Call(ctx, http.MethodPost, tablePath(args[0])+"/compact", nil, &j); err != nil {
			return err
		}
		if !wait {
			if format == "json" {
				return tc.term.PrintJSON(j)
			}

			_, err := fmt.Fprintf(tc.term.Out, "job %s started\n", j.ID)
			return err
		}

		end, err := c.Follow(ctx, j.ID, func(*client.Job) {})
		if err != nil {
			return err
		}
		if end.Error != nil {
			return end.Error
		}
		return tc.printCompacted(args[0], format, end.Result)
	})
	return cmd
}

func (tc tableCmd) printCompacted(table, format string, result json.RawMessage) error {
	var d compact.Result
	if err := json.Unmarshal(result, &d); err != nil {
		return fmt.Errorf("read the job's result: %w", err)
	}
	if format == "json" {
		return tc.term.PrintJSON(d)
	}

	if d.Jobs == 0 && d.SegmentsBefore == d.SegmentsAfter {
		_, err := fmt.Fprintf(tc.term.Out, "table %s: %s unchanged\n", table, plural.Count(d.SegmentsAfter, "segment"))
		return err
	}

	_, err := fmt.Fprintf(tc.term.Out, "table %s: %s compacted into %d (%s to %s), %s rewritten in %.1f s\n",
		table, plural.Count(d.SegmentsBefore, "segment"), d.SegmentsAfter, bytesize.Format(d.BytesBefore),
		bytesize.Format(d.BytesAfter), plural.Count(d.RowsRewritten, "row"), d.Seconds)
	return err
}
