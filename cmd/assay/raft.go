package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/admin"
	"github.com/spf13/cobra"
)

// raftCmd implements "assay raft".
type raftCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (rc raftCmd) command() *cobra.Command {
	return cli.Group("raft", "Show voters, transfer leadership, recover from a lost quorum",
		rc.peersCommand(),
		rc.transferCommand(),
		rc.recoverCommand(),
	)
}

func (rc raftCmd) peersCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "peers", Short: "List nodes with their Raft log positions", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = rc.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		var v api.Page[admin.Peer]
		if err := c.Call(ctx, http.MethodGet, "/v1/raft/peers", nil, &v); err != nil {
			return err
		}

		header := []string{"node", "votes", "state", "last log", "committed", "applied", "address"}
		return cli.PrintList(rc.term, format, v.Items, header, func(p admin.Peer) []any {
			return []any{p.ID, p.Voter, strings.ToLower(p.State), p.LastLog, p.Committed, p.Applied, orDash(p.Address)}
		})
	})
	return cmd
}

func (rc raftCmd) transferCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "transfer [ID]",
		Short: "Transfer leadership to the given node, or to any other voter",
		Args:  cobra.MaximumNArgs(1),
		RunE: rc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			path := "/v1/raft/transfer"
			if len(args) > 0 {
				path += "?to=" + url.QueryEscape(args[0])
			}
			var v api.LeaderTransfer
			if err := c.Call(ctx, http.MethodPost, path, nil, &v); err != nil {
				return err
			}

			_, err := fmt.Fprintf(rc.term.Out, "node %s is now the leader\n", v.Leader)
			return err
		}),
	}
}
