package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
	"github.com/spf13/cobra"
)

// inboxCmd implements "assay inbox".
type inboxCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func inboxPath(name string) string { return "/v1/inboxes/" + url.PathEscape(name) }

// listedInbox is an inbox together with the node that watches it.
type listedInbox struct {
	inbox.View
	Node string `json:"node,omitempty"`
}

func (ic inboxCmd) command() *cobra.Command {
	return cli.Group("inbox", "Watch directories and object stores for files to load",
		ic.listCommand(),
		ic.addCommand(),
		ic.showCommand(),
		ic.removeCommand(),
		ic.objectsCommand("objects", "List the objects of an inbox with their states"),
		ic.objectsCommand("dead", "List objects that failed permanently, with their errors"),
		ic.objectsCommand("waiting", "List objects that wait for a resume or for their checksums"),
		ic.objectsCommand("unmatched", "List objects that miss the pattern"),
		ic.retryCommand(),
		ic.switchCommand("pause", "Stop loading, and only list new objects"),
		ic.switchCommand("resume", "End a pause, or the wait after the restore of a backup"),
	)
}

func (ic inboxCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List inboxes", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = ic.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := client.List[listedInbox](ctx, c, "/v1/inboxes")
		if err != nil {
			return err
		}

		header := []string{
			"inbox", "table", "loaded", "retry", "dead", "node", "last scan", "location", "error",
			"state", "waiting", "withdrawn", "unmatched",
		}
		return cli.PrintList(ic.term, format, all, header, func(v listedInbox) []any {
			return []any{
				v.Name, v.Table, v.Loaded, v.Retry, v.Dead, orDash(v.Node), timeText(v.LastScan), v.Location, v.Error,
				v.State, v.Waiting, v.Withdrawn, v.Unmatched,
			}
		})
	})
	return cmd
}

func (ic inboxCmd) addCommand() *cobra.Command {
	var v inbox.View
	var options []string
	var owner string
	cmd := &cobra.Command{
		Use:   "add NAME LOCATION --table T --pattern P",
		Short: "Create or update an inbox",
		Args:  cobra.ExactArgs(2),
		Long: `Watch a directory (a path or file:///DIR) or s3://BUCKET/PREFIX?endpoint=URL&region=R, which the
server must allow with --inbox-roots. Each new or changed object whose key matches the pattern
is loaded exactly once, into the slot that the pattern extracts from the key.`,
		Example: `  assay inbox add h42 /srv/in/h42 --table labs --pattern '{source}/{period}.csv*'
  assay inbox add cloud 's3://incoming/labs?region=eu-central-1' \
    --table labs --pattern '{source}/{period}.*' --every 1m`,
	}

	fl := cmd.Flags()
	fl.StringVarP(&v.Table, "table", "t", "", "table to load into (required)")
	fl.StringVar(&v.Pattern,
		"pattern", "", "key pattern relative to the location, such as '{source}/{period}.csv*' (required)")
	fl.StringVar(&v.Every, "every", "", "scan interval (default 30s)")
	fl.BoolVar(&v.Checksums, "checksums", false, "load FILE only if it matches FILE.sha256, so never a half-sent one")
	fl.StringVar(&v.Settle,
		"settle", "", "how long an object must be unchanged before loading (default 10s for directories)")
	fl.StringVar(&owner, "owner", "", "user with whose rights it loads (default: its present owner, or you)")
	addSetFlag(cmd, &options, ingest.RequestParameters())
	cmd.MarkFlagRequired("table")   //nolint:errcheck // the flag exists
	cmd.MarkFlagRequired("pattern") //nolint:errcheck // the flag exists

	cmd.RunE = ic.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		var err error
		if v.Params, err = inboxParams(options); err != nil {
			return err
		}
		if v.Location, err = inboxLocation(args[1]); err != nil {
			return err
		}

		path := inboxPath(args[0])
		if owner != "" {
			path += "?owner=" + url.QueryEscape(owner)
		}
		if err := c.Call(ctx, http.MethodPut, path, v.Spec, &v); err != nil {
			return err
		}
		if v.State == "paused" || v.State == "waiting" {
			fmt.Fprintf(ic.term.Err, "it loads nothing until you run: assay inbox resume %s\n", v.Name)
		}
		_, err = fmt.Fprintf(ic.term.Out, "inbox %s watches %s for table %s\n", v.Name, v.Location, v.Table)
		return err
	})
	return cmd
}

func inboxParams(options []string) (map[string]string, error) {
	params := map[string]string{}
	for _, o := range options {
		name, text, ok := strings.Cut(o, "=")
		if !ok || !slices.Contains(ingest.RequestParameters(), name) {
			return nil, cli.Usagef("--set %q is not NAME=VALUE with a valid load parameter", o)
		}
		params[name] = text
	}
	return params, nil
}

// inboxLocation converts a path to a file URL. URLs are returned unchanged.
func inboxLocation(text string) (string, error) {
	if strings.Contains(text, "://") {
		return text, nil
	}

	path, err := filepath.Abs(text)
	if err != nil {
		return "", fmt.Errorf("resolve the directory path: %w", err)
	}
	return (&url.URL{Scheme: "file", Path: filepath.ToSlash(path)}).String(), nil
}

func (ic inboxCmd) showCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "show NAME",
		Short: "Show an inbox as JSON",
		Args:  cobra.ExactArgs(1),
		RunE: ic.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			var v inbox.View
			if err := c.Call(ctx, http.MethodGet, inboxPath(args[0]), nil, &v); err != nil {
				return err
			}
			return ic.term.PrintJSON(v)
		}),
	}
}

func (ic inboxCmd) removeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove an inbox; loaded data is not affected",
		Args:  cobra.ExactArgs(1),
		RunE: ic.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			if err := c.Call(ctx, http.MethodDelete, inboxPath(args[0]), nil, nil); err != nil {
				return err
			}

			_, err := fmt.Fprintf(ic.term.Out, "inbox %s removed\n", args[0])
			return err
		}),
	}
}

func (ic inboxCmd) objectsCommand(what, short string) *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: what + " NAME", Short: short, Args: cobra.ExactArgs(1)}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = ic.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		all, err := client.List[inbox.Object](ctx, c, inboxPath(args[0])+"/"+what)
		if err != nil {
			return err
		}

		header := []string{"key", "size", "changed", "state", "tries", "next try", "delivery", "error"}
		return cli.PrintList(ic.term, format, all, header, func(o inbox.Object) []any {
			next, delivery := "-", "-"
			if o.State == "retry" && !o.Next.IsZero() {
				next = timeText(&o.Next)
			}
			if o.State == "loaded" {
				delivery = o.Delivery.String()
			}
			return []any{
				o.Key, bytesize.Format(o.Bytes), timeText(&o.Modified), o.State, o.Tries, next, delivery,
				oneLine(o.Error),
			}
		})
	})
	return cmd
}

func (ic inboxCmd) retryCommand() *cobra.Command {
	var key string
	var withdrawn bool
	cmd := &cobra.Command{Use: "retry NAME", Short: "Retry objects that failed permanently", Args: cobra.ExactArgs(1)}
	cmd.Flags().StringVar(&key, "key", "", "retry only this object")
	cmd.Flags().BoolVar(&withdrawn, "withdrawn", false,
		"instead, load the objects whose rows were reverted, replaced or deleted before a restore")

	cmd.RunE = ic.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		path := inboxPath(args[0]) + "/retry"
		if key != "" {
			path += "?key=" + url.QueryEscape(key)
		} else if withdrawn {
			path += "?withdrawn=1"
		}
		var n api.InboxRetry
		if err := c.Call(ctx, http.MethodPost, path, nil, &n); err != nil {
			return err
		}

		_, err := fmt.Fprintf(ic.term.Out, "%s will be retried\n", plural.Count(n.Retried, "object"))
		return err
	})
	return cmd
}

func (ic inboxCmd) switchCommand(verb, short string) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " NAME", Short: short, Args: cobra.ExactArgs(1)}
	cmd.RunE = ic.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		var v inbox.View
		if err := c.Call(ctx, http.MethodPost, inboxPath(args[0])+"/"+verb, nil, &v); err != nil {
			return err
		}
		_, err := fmt.Fprintf(ic.term.Out, "inbox %s is %s\n", v.Name, v.State)
		return err
	})
	return cmd
}
