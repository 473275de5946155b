package accesscmd

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/errs"
	"github.com/spf13/cobra"
)

func (c commands) verifyAudit() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Check that no audit entry was changed, removed or reordered",
		Args:  cobra.NoArgs,
		Long: `Check the hash chain of every node, in the catalog and in the mirror. Keep the printed heads outside the
cluster: passing them later with --head proves that the log was not rolled back or rewritten since.`,
	}

	var req api.AuditCheck
	var format string
	cmd.Flags().StringSliceVar(&req.Heads, "head", nil, "NODE:SEQ:HASH from an earlier run; repeatable")
	cli.FormatFlag(cmd, &format)

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, _ []string) error {
		if err := cli.CheckFormat(format); err != nil {
			return err
		}
		var report api.AuditReport
		if err := server.Call(ctx, http.MethodPost, "/v1/audit/verify", req, &report); err != nil {
			return err
		}

		if err := c.printAuditReport(report, format); err != nil || len(report.Problems) == 0 {
			return err
		}
		return errs.New(errs.Corrupt, "audit-broken", "%s", strings.Join(report.Problems, "\n"))
	})
	return cmd
}

func (c commands) printAuditReport(report api.AuditReport, format string) error {
	if format == "json" {
		return c.term.PrintJSON(report)
	}

	fmt.Fprintf(c.term.Out, "intact entries: %d\n", report.Entries)
	if report.Dropped > 0 {
		fmt.Fprintf(c.term.Out, "discarded for lack of a mirror: %d\n", report.Dropped)
	}
	for _, head := range report.Heads {
		fmt.Fprintf(c.term.Out, "head: %s\n", head)
	}
	return nil
}
