package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/planner/encode"
)

// endpointCmd implements "assay endpoint".
type endpointCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (ec endpointCmd) command() *cobra.Command {
	return cli.Group("endpoint", "Give queries a URL, for programs and web pages",
		ec.listCommand(),
		ec.addCommand(),
		ec.showCommand(),
		ec.runCommand(),
		ec.removeCommand(),
		ec.grantCommand("grant", "Let a user or role run an endpoint", "/v1/grants"),
		ec.grantCommand("revoke", "Take an endpoint from a user or role", "/v1/grants/revoke"),
	)
}

func (ec endpointCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List the endpoints that you may run", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)
	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := c.Endpoints(ctx)
		if err != nil {
			return err
		}

		header := []string{"endpoint", "parameters", "runs as", "owner", "description"}
		return cli.PrintList(ec.term, format, all, header, func(e api.Endpoint) []any {
			var names []string
			for _, p := range e.Parameters {
				names = append(names, p.Name)
			}
			return []any{e.Name, orDash(strings.Join(names, ",")), e.RunAs, orDash(e.Owner), oneLine(e.Description)}
		})
	})
	return cmd
}

func (ec endpointCmd) showCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "show NAME", Short: "Show an endpoint as JSON", Args: cobra.ExactArgs(1)}
	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		e, err := c.Endpoint(ctx, args[0])
		if err != nil {
			return err
		}
		return ec.term.PrintJSON(e)
	})
	return cmd
}

func (ec endpointCmd) runCommand() *cobra.Command {
	const formats = "table, csv, tsv, json, ndjson, arrow, feather, parquet or xlsx"
	cmd := &cobra.Command{Use: "run NAME", Short: "Run an endpoint and print its result", Args: cobra.ExactArgs(1)}
	format := cmd.Flags().StringP("output", "o", "table", formats)
	pairs := cmd.Flags().StringArrayP("param", "p", nil, "NAME=VALUE; repeat it for each value of a list")
	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if !slices.Contains(encode.Formats(), encode.Format(*format)) {
			return cli.Usagef("-o %s is not %s", *format, formats)
		}
		params, err := valuesByName("-p", *pairs)
		if err != nil {
			return err
		}

		res, err := c.RunEndpoint(ctx, client.EndpointCall{Name: args[0], Format: *format, Params: params}, ec.term.Out)
		if err != nil {
			return withExcerpt(err)
		}
		for _, w := range res.Warnings {
			fmt.Fprintln(ec.term.Err, "warning:", w)
		}
		return nil
	})
	return cmd
}

func valuesByName(flag string, pairs []string) (map[string][]string, error) {
	values := map[string][]string{}
	for _, pair := range pairs {
		name, value, ok := strings.Cut(pair, "=")
		if !ok || name == "" {
			return nil, cli.Usagef("%s %q is not NAME=VALUE", flag, pair)
		}
		values[name] = append(values[name], value)
	}
	return values, nil
}

func (ec endpointCmd) removeCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "remove NAME", Short: "Remove an endpoint and its grants", Args: cobra.ExactArgs(1)}
	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if err := c.DeleteEndpoint(ctx, args[0]); err != nil {
			return err
		}
		_, err := fmt.Fprintf(ec.term.Out, "endpoint %s removed\n", args[0])
		return err
	})
	return cmd
}

func (ec endpointCmd) grantCommand(verb, short, path string) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " NAME USER-OR-ROLE", Short: short, Args: cobra.ExactArgs(2)}
	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		grant := api.Grant{Right: api.ExecuteRight, Endpoint: args[0], Grantee: args[1]}
		return c.Call(ctx, http.MethodPost, path, grant, nil)
	})
	return cmd
}
