package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

// jobCmd implements "assay job".
type jobCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (jc jobCmd) command() *cobra.Command {
	return cli.Group("job", "List, show, watch and cancel jobs",
		jc.listCommand(),
		jc.showCommand(),
		jc.watchCommand(),
		jc.cancelCommand(),
	)
}

func (jc jobCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List jobs, newest first", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = jc.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := client.List[client.Job](ctx, c, "/v1/jobs")
		if err != nil {
			return err
		}

		header := []string{"job", "node", "kind", "state", "phase", "progress", "started", "about"}
		return cli.PrintList(jc.term, format, all, header, func(j client.Job) []any {
			return []any{
				j.ID, orDash(j.Node), j.Kind, j.State, j.Phase, cli.JobProgress(&j),
				j.Started.Format(time.DateTime), subjectText(j.Subject),
			}
		})
	})
	return cmd
}

// subjectText formats a job's subject as key=value pairs.
func subjectText(subject map[string]string) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(subject)) {
		parts = append(parts, k+"="+subject[k])
	}
	return strings.Join(parts, " ")
}

func (jc jobCmd) showCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "show ID",
		Short: "Show a job with its result as JSON",
		Args:  cobra.ExactArgs(1),
		RunE: jc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			var j map[string]any
			if err := c.Call(ctx, http.MethodGet, client.JobPath(args[0]), nil, &j); err != nil {
				return err
			}
			return jc.term.PrintJSON(j)
		}),
	}
}

func (jc jobCmd) cancelCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "cancel ID",
		Short: "Cancel a job",
		Args:  cobra.ExactArgs(1),
		RunE: jc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			var j client.Job
			if err := c.Call(ctx, http.MethodDelete, client.JobPath(args[0]), nil, &j); err != nil {
				return err
			}

			_, err := fmt.Fprintf(jc.term.Out, "job %s is %s\n", j.ID, j.State)
			return err
		}),
	}
}

func (jc jobCmd) watchCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "watch ID",
		Short: "Wait for a job to end and print its result",
		Args:  cobra.ExactArgs(1),
		Long: `Wait for a job to end. Progress and the remaining time are reported on standard error, and the result
is printed as JSON on standard output. The exit code reflects the job's error, if any.`,
		RunE: jc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			j, err := c.Follow(ctx, args[0], cli.ShowProgress(jc.term, 0))
			if err != nil {
				return err
			}

			if j.Error != nil {
				return j.Error
			}
			if len(j.Result) == 0 {
				return nil
			}

			var result any
			if err := json.Unmarshal(j.Result, &result); err != nil {
				return fmt.Errorf("read the job's result: %w", err)
			}
			return jc.term.PrintJSON(result)
		}),
	}
}
