package main

import (
	"context"

	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

func (tc tableCmd) filterCommand() *cobra.Command {
	f := jobFlags{}
	cmd := &cobra.Command{
		Use:   "filter-subjects TABLE",
		Short: "Add filters of subjects to a table's earlier segments",
		Args:  cobra.ExactArgs(1),
		Long: `Rewrite the live segments that were loaded before the table had its subject, or before format level 4,
so that a patient is found without reading them. Rows, receipts and history stay as they are.`,
	}
	f.add(cmd)
	cmd.RunE = tc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		return startJob(ctx, tc.term, c, &f, tablePath(args[0])+"/subject-filter")
	})
	return cmd
}
