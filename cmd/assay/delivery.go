package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/storage/plural"
)

// deliveryCmd implements "assay delivery".
type deliveryCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (dc deliveryCmd) command() *cobra.Command {
	return cli.Group("delivery", "List, show and revert deliveries, and read or correct their rejects",
		dc.listCommand(),
		dc.showCommand(),
		dc.answerCommand(),
		dc.revertCommand(),
		dc.decideCommand("approve", "Approve held deliveries, in the order given", "live"),
		dc.decideCommand("decline", "Decline held deliveries, so that their rows never count", "declined"),
		dc.rejectsCommand(),
		dc.correctCommand(),
	)
}

func deliveryPath(id string) string { return "/v1/deliveries/" + url.PathEscape(id) }

func (dc deliveryCmd) listCommand() *cobra.Command {
	var format, table string
	cmd := &cobra.Command{Use: "list", Short: "List deliveries, newest first", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)
	cmd.Flags().StringVarP(&table, "table", "t", "", "filter by table")

	cmd.RunE = dc.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := deliveriesOf(ctx, c, table)
		if err != nil {
			return err
		}

		header := []string{"delivery", "table", "source", "period", "state", "accepted", "rejected", "loaded"}
		return cli.PrintList(dc.term, format, all, header, func(d api.Delivery) []any {
			if d.HasQuestion && d.State == "held" {
				d.State = "held with a question"
			}
			return []any{
				d.ID, d.Table, d.Source, d.Period, d.State, d.Accepted, d.Rejected, d.LoadedAt.Format(time.DateTime),
			}
		})
	})
	return cmd
}

func deliveriesOf(ctx context.Context, c *client.Client, table string) ([]api.Delivery, error) {
	if table != "" {
		return client.List[api.Delivery](ctx, c, tablePath(table)+"/deliveries")
	}

	tables, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil {
		return nil, err
	}

	all := []api.Delivery{}
	for _, t := range tables {
		some, err := client.List[api.Delivery](ctx, c, tablePath(t.Name)+"/deliveries")
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

func (dc deliveryCmd) showCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{
		Use:   "show ID",
		Short: "Show a delivery's receipt",
		Args:  cobra.ExactArgs(1),
		RunE: dc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			switch format {
			case "text", "table":
				return c.Download(ctx, deliveryPath(args[0])+"?format=table", dc.term.Out)
			case "json":
			default:
				return cli.Usagef("-o %s is not json or text", format)
			}

			var receipt map[string]any
			if err := c.Call(ctx, http.MethodGet, deliveryPath(args[0]), nil, &receipt); err != nil {
				return err
			}
			return dc.term.PrintJSON(receipt)
		}),
	}
	cmd.Flags().StringVarP(&format, "output", "o", "json", "json or text")
	return cmd
}

func (dc deliveryCmd) revertCommand() *cobra.Command {
	var reused reusedFlag
	cmd := &cobra.Command{
		Use:   "revert ID",
		Short: "Revert a live or held delivery, and restore the one it replaced",
		Args:  cobra.ExactArgs(1),
		RunE: dc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			var r struct {
				client.Receipt
				Results supersede.Counts `json:"results"`
			}
			path := deliveryPath(args[0]) + "/revert" + reused.query()
			if err := c.Call(ctx, http.MethodPost, path, nil, &r); err != nil {
				return err
			}

			back := "it had not replaced anything"
			if r.State == "rejected" {
				back = "it had never counted, and can no longer be approved"
			} else if r.Replaced != nil {
				back = *r.Replaced + " is live again"
			} else if n := r.Results.Amended + r.Results.Withdrawn; n > 0 {
				back = "it had amended or withdrawn " + plural.Count(n, "result") + ", and no longer does"
			}
			if reused.withCorrections {
				back += "; no correction of it counts any more"
			}
			for _, note := range r.Aftermath {
				back += "\nnote: " + note
			}
			_, err := fmt.Fprintf(dc.term.Out, "delivery %s reverted; %s\n", args[0], back)
			return err
		}),
	}
	reused.addTo(cmd)
	cmd.Flags().BoolVar(&reused.withCorrections, "with-corrections", false, "also revert its corrected rejects")
	return cmd
}

type reusedFlag struct {
	approves, mixUp, withCorrections bool
	mode                             string
}

func (f *reusedFlag) addTo(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.approves, "approve-reused", false, "proceed even if a key then names another patient")
	cmd.Flags().BoolVar(&f.mixUp, "mix-up", false, "rows that change their patient number were another patient's")
}

func (f *reusedFlag) query() string {
	var set []string
	if f.approves {
		set = append(set, "approve_reused=1")
	}
	if f.mixUp {
		set = append(set, "mix_up=1")
	}
	if f.withCorrections {
		set = append(set, "with_corrections=1")
	}
	if f.mode != "" {
		set = append(set, "mode="+url.QueryEscape(f.mode))
	}
	if len(set) == 0 {
		return ""
	}
	return "?" + strings.Join(set, "&")
}

func (dc deliveryCmd) rejectsCommand() *cobra.Command {
	var (
		format, file string
		resend       bool
	)
	cmd := &cobra.Command{
		Use:   "rejects ID",
		Short: "Print a delivery's rejected records",
		Args:  cobra.ExactArgs(1),
		Long: `Print a delivery's rejected records with line, offset, column and reason.

With --resend, print the original lines prefixed with an error column. Correct them, then load them
with 'assay load FILE --table T --amends ID'.`,
	}
	cmd.Flags().BoolVar(&resend, "resend", false, "print the original lines, for correcting and reloading")
	cmd.Flags().StringVarP(&format, "output", "o", "csv", "csv or ndjson")
	cmd.Flags().StringVarP(&file, "file", "f", "", "write to this file")

	cmd.RunE = dc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if format != "csv" && format != "ndjson" {
			return cli.Usagef("-o %s is not csv or ndjson", format)
		}

		path, w := deliveryPath(args[0])+"/rejects."+format, dc.term.Out
		if resend {
			path = deliveryPath(args[0]) + "/resend.csv"
		}
		if file == "" {
			return c.Download(ctx, path, w)
		}

		f, err := os.Create(file)
		if err != nil {
			return fmt.Errorf("create the file: %w", err)
		}
		defer f.Close()

		if err := c.Download(ctx, path, f); err != nil {
			return err
		}
		return f.Close()
	})
	return cmd
}

func (dc deliveryCmd) decideCommand(verb, short, done string) *cobra.Command {
	var reason string
	cmd := &cobra.Command{Use: verb + " ID...", Short: short, Args: cobra.MinimumNArgs(1)}
	var reused reusedFlag
	if verb == "approve" {
		reused.addTo(cmd)
		cmd.Flags().StringVar(&reused.mode, "mode", "", "append or replace, for a file that lacks its period's results")
	}
	if verb == "decline" {
		verb = "reject" // the route has only this name
		cmd.Flags().StringVar(&reason, "reason", "", "reason to record with the decision")
	}

	cmd.RunE = dc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		// In the order given, and no further than the first failure: a later delivery may rest on an earlier one.
		for i, id := range args {
			path := deliveryPath(id) + "/" + verb + reused.query()
			if reason != "" {
				path += "?reason=" + url.QueryEscape(reason)
			}
			var r client.Receipt
			if err := c.Call(ctx, "POST", path, nil, &r); err != nil {
				if left := args[i+1:]; len(left) > 0 {
					fmt.Fprintf(dc.term.Err, "stopped at %s; not tried: %s\n", id, strings.Join(left, " "))
				}
				return err
			}
			state := done
			if r.State == "held" { // the approval has answered a question, and the load has a finding
				state = "held; see it with: assay delivery show -o text " + r.DeliveryID
			}
			fmt.Fprintf(dc.term.Out, "delivery %s of %s is %s\n", r.DeliveryID, r.Table, state)
		}
		return nil
	})
	return cmd
}
