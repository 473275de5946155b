package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

// ownerCmd implements "assay owner".
type ownerCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (oc ownerCmd) command() *cobra.Command {
	return cli.Group("owner", "See and change whose rights an object runs with", oc.listCommand(), oc.setCommand())
}

func (oc ownerCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list [USER]", Short: "List what users own", Args: cobra.MaximumNArgs(1)}
	cli.FormatFlag(cmd, &format)
	cmd.RunE = oc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		all, err := c.Owners(ctx)
		if err != nil {
			return err
		}
		if len(args) > 0 {
			all = slices.DeleteFunc(all, func(o api.Ownership) bool { return !strings.EqualFold(o.Owner, args[0]) })
		}

		header := []string{"kind", "name", "owner", "runs as owner"}
		return cli.PrintList(oc.term, format, all, header, func(o api.Ownership) []any {
			return []any{o.Kind, o.Name, cmp.Or(o.Owner, "(dropped)"), o.RunsAsOwner}
		})
	})
	return cmd
}

func (oc ownerCmd) setCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "set KIND NAME USER", Short: "Give an object to another user, with whose rights it then runs",
		Args: cobra.ExactArgs(3),
	}
	cmd.RunE = oc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if err := c.SetOwner(ctx, args[0], args[1], args[2]); err != nil {
			return err
		}
		_, err := fmt.Fprintf(oc.term.Out, "%s %s belongs to %s\n", args[0], args[1], args[2])
		return err
	})
	return cmd
}
