package main

import (
	"context"

	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

func (tc tableCmd) sortCommand() *cobra.Command {
	f := jobFlags{}
	cmd := &cobra.Command{
		Use:   "sort TABLE",
		Short: "Sort a table's earlier segments by its sort key",
		Args:  cobra.ExactArgs(1),
		Long: `Rewrite the live segments that were loaded before the table had its sort key. Rows, receipts and history
stay as they are. ALTER TABLE ... ORDER BY sets the key, and starts this job by itself.

The job also rewrites the large segments of versions before 0.5, so that cold scans need fewer requests.`,
	}
	f.add(cmd)
	cmd.RunE = tc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		return startJob(ctx, tc.term, c, &f, tablePath(args[0])+"/sort")
	})
	return cmd
}
