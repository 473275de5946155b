package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/cmd/assay/internal/definitions"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/plural"
)

// exportCmd implements "assay export".
type exportCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (ec exportCmd) command() *cobra.Command {
	return &cobra.Command{
		Use:   "export DIR",
		Short: "Write the cluster's definitions as YAML files, without rows or secrets",
		Args:  cobra.ExactArgs(1),
		Long: `Write databases, tables and their settings, views, endpoints, schedules, inboxes, users, roles,
policies and masks as YAML files that assay apply reads. It needs an administrator.

Files of an earlier export in DIR are replaced, or deleted if their definitions are gone.`,
		Example: "  assay export definitions",
		RunE: ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			n, err := definitions.Export(ctx, serverOf(c), args[0])
			if err == nil {
				fmt.Fprintf(ec.term.Err, "exported %s to %s\n", plural.Count(n, "definition"), args[0])
			}
			return err
		}),
	}
}

func serverOf(c *client.Client) definitions.Server {
	return definitions.Server{Client: c, Warn: c.OnWarning}
}
