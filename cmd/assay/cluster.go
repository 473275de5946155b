package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/plural"
	"github.com/spf13/cobra"
)

// clusterCmd implements "assay cluster".
type clusterCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (cc clusterCmd) command() *cobra.Command {
	return cli.Group("cluster", "Show cluster status, change settings, finish an upgrade, run a local demo cluster",
		cc.statusCommand(),
		cc.setCommand(),
		cc.timeZoneCommand(),
		cc.upgradeCommand(),
		cc.demoCommand(),
	)
}

func (cc clusterCmd) statusCommand() *cobra.Command {
	var format string
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show cluster health and recommended actions",
		Args:  cobra.NoArgs,
		Long: `Print a one-line health summary, the nodes and any recommended actions.

With --wait, block until all nodes respond and every segment is on its assigned nodes. The exit code
is 8 on timeout. Without --wait it is 0 in any state, so scripts should use --wait 1s.`,
		Example: `  assay cluster status
  assay cluster status --wait 10m`,
	}
	cli.FormatFlag(cmd, &format)
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait up to this long for the cluster to become healthy")

	cmd.RunE = cc.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		v, err := waitHealthy(ctx, c, wait)
		if v == nil {
			return err
		}
		if format == "json" {
			return errors.Join(cc.term.PrintJSON(v), err)
		}
		return errors.Join(printCluster(cc.term, format, v), err)
	})
	return cmd
}

// waitHealthy polls until the cluster is healthy or wait has elapsed. If wait is 0, it polls once.
func waitHealthy(ctx context.Context, c *client.Client, wait time.Duration) (*admin.Cluster, error) {
	for deadline := time.Now().Add(wait); ; {
		v := &admin.Cluster{}
		err := c.Call(ctx, http.MethodGet, "/v1/cluster", nil, v)
		problem, _ := errors.AsType[*client.Problem](err)
		if wait == 0 && err != nil || problem != nil && problem.Code == errcode.NoToken { // waiting brings no token
			return nil, err
		}
		if wait == 0 || err == nil && v.State == "healthy" {
			return v, nil
		}
		if time.Now().After(deadline) {
			if err != nil {
				return nil, fmt.Errorf("the cluster was not healthy within %s: %w", wait, err)
			}
			return v, fmt.Errorf("the cluster was not healthy within %s: %w", wait, context.DeadlineExceeded)
		}

		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func printCluster(term cli.Terminal, format string, v *admin.Cluster) error {
	fmt.Fprintf(term.Out, "%s\n\n", v.Health)
	if err := printNodes(term, format, v.Members); err != nil {
		return err
	}

	fmt.Fprintf(term.Out, "\n%s, %s, %s in %s; catalog index %d\n", plural.Count(v.Tables, "table"),
		plural.Count(v.Rows, "row"), bytesize.Format(v.Bytes), plural.Count(v.Segments, "segment"), v.CatalogIndex)
	fmt.Fprintln(term.Out, levelText(v))
	if m := v.Mirror; m != nil {
		fmt.Fprintf(term.Out, "mirror %s: %s\n", m.Location, mirrorText(m, v.CatalogIndex))
		fmt.Fprintf(term.Out, "last listed: %s; last verified: %s\n",
			timeOrNever(m.ListedAt), timeOrNever(m.VerifiedAt))
	}
	if v.ColdBytes > 0 {
		fmt.Fprintf(term.Out, "cold: %s in the mirror alone, history included\n", bytesize.Format(v.ColdBytes))
	}
	if len(v.Problems) > 0 {
		fmt.Fprintln(term.Out, "\nTo do:")
	}

	for _, p := range v.Problems {
		fmt.Fprintf(term.Out, "- %s: %s\n", p.What, p.Do)
	}
	printLost(term.Out, v.Lost)
	return nil
}

func timeOrNever(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return t.UTC().Format(time.DateTime) + " UTC"
}

func mirrorText(m *admin.Mirror, index uint64) string {
	if m.Covers(index) || m.Age() == 0 {
		return backlogText(m, index)
	}
	return fmt.Sprintf("%s; the oldest unmirrored change is %s old", backlogText(m, index), m.Age())
}

func backlogText(m *admin.Mirror, index uint64) string {
	switch {
	case m.Covers(index):
		return fmt.Sprintf("complete up to catalog index %d", m.Index)
	case m.Unreachable > 0:
		return "waiting for unreachable nodes to upload " + plural.Count(m.Unreachable, "delivery")
	case len(m.Damaged) > 0:
		return "missing " + plural.Count(len(m.Damaged), "damaged segment")
	case m.Objects > 0:
		return fmt.Sprintf("behind, at catalog index %d of %d; %s (%s) to write", m.Index, index,
			plural.Count(m.Objects, "object"), bytesize.Format(m.Bytes))
	}
	return fmt.Sprintf("behind, at catalog index %d of %d", m.Index, index)
}

func (cc clusterCmd) setCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "set replicas=N",
		Short: "Set the number of replicas per segment",
		Args:  cobra.ExactArgs(1),
		Long: `Set the number of replicas per segment. Replicas are added or removed in the background;
'assay cluster status' shows the progress.`,
	}

	cmd.RunE = cc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		name, text, _ := strings.Cut(args[0], "=")
		n, err := strconv.Atoi(text)
		if name != "replicas" || err != nil {
			return cli.Usagef("%q is not replicas=N", args[0])
		}

		var v admin.Cluster
		if err := c.Call(ctx, http.MethodPut, "/v1/cluster", api.ClusterSettings{Replicas: n}, &v); err != nil {
			return err
		}
		_, err = fmt.Fprintf(cc.term.Out, "every segment will be kept on %s\n", plural.Count(v.Replicas, "node"))
		return err
	})
	return cmd
}
