package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
)

func (dc deliveryCmd) answerCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "answer ID",
		Short: "Answer the question about a kept file's headings, and load it",
		Args:  cobra.ExactArgs(1),
		Long: `Load a file that was kept because its headings are new. Without flags, it is read as the question
shows. A flag names the heading that has a role; an empty one says that there is none. The source's
other files with these headings load too, now and later.`,
	}
	var mode, layout string
	var omit, set []string
	var dryRun bool
	options := optionFlags{texts: map[string]*string{"mode": &mode}}
	options.add(cmd)
	addRoleFlags(cmd.Flags())
	cmd.Flags().StringVar(&layout, "layout", "", "long, if the file has a column for each test")
	cmd.Flags().StringSliceVar(&omit, "omit", nil, "headings to leave out")
	cmd.Flags().StringArrayVar(&set, "set", nil, "a load option that the file needs, as NAME=VALUE")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only show how the file would be read")

	cmd.RunE = dc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		values, err := options.values(set)
		if err != nil {
			return err
		}
		for _, role := range blueprint.RoleNames() {
			if flag := cmd.Flags().Lookup(flagOf(role)); flag.Changed {
				values.Set(role+"_column", flag.Value.String())
			}
		}
		for name, value := range map[string]string{"layout": layout, "omit": strings.Join(omit, ",")} {
			if value != "" {
				values.Set(name, value)
			}
		}
		if dryRun {
			values.Set("dry_run", "1")
		}

		var r ingest.Receipt
		if err := c.Call(ctx, http.MethodPost, deliveryPath(args[0])+"/answer?"+values.Encode(), nil, &r); err != nil {
			return err
		}
		if r.Question != nil || r.State != "" {
			_, err = fmt.Fprint(dc.term.Out, report.Receipt(&r))
			return err
		}
		for _, remark := range append(r.Warnings, r.Notes...) {
			fmt.Fprintln(dc.term.Err, remark)
		}
		_, err = fmt.Fprintln(dc.term.Out, report.Summary(&r))
		return err
	})
	return cmd
}
