package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/cmd/assay/internal/definitions"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/storage/plural"
)

// applyCmd implements "assay apply".
type applyCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

// errDrift has an exit code of its own, so that a script can tell drift from a failure.
var errDrift = errors.New("the cluster differs from the files")

func (ac applyCmd) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "apply DIR",
		Short: "Make the cluster's definitions match the YAML files in a directory",
		Args:  cobra.ExactArgs(1),
		Long: `Show how the cluster differs from the YAML files below DIR, then create and change what differs. The
changes are first tried on a temporary node on this machine, so a wrong file changes nothing.
It needs an administrator.

Lines begin with + for a new definition, ~ for a changed one, - for one that --prune drops, and ? for
one that only the cluster has.`,
		Example: `  assay apply definitions --dry-run
  assay apply definitions`,
	}
	options := definitions.Options{Scratch: startScratch}
	dryRun := cmd.Flags().Bool("dry-run", false, "only show the difference, and exit with 10 if there is one")
	cmd.Flags().BoolVar(&options.Prune, "prune", false, "also drop and revoke what the files lack")
	cmd.Flags().BoolVar(&options.DropData, "drop-data", false, "let --prune drop tables, columns and databases")

	cmd.RunE = ac.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if options.DropData && !options.Prune {
			return cli.Usagef("--drop-data needs --prune")
		}
		options.Webhooks = strings.Fields(ac.term.Env("ASSAY_NOTIFY_URLS"))
		plan, err := definitions.NewPlan(ctx, serverOf(c), args[0], options)
		if err != nil {
			return fmt.Errorf("%w\nnothing was changed", err)
		}

		plan.Print(ac.term.Out)
		switch n := plan.Differences(); {
		case n == 0:
			fmt.Fprintln(ac.term.Err, "no changes: the cluster matches the files")
			return nil
		case *dryRun:
			return fmt.Errorf("%w in %s; nothing was changed", errDrift, plural.Count(n, "definition"))
		}

		done, err := plan.Apply(ctx)
		if err == nil {
			fmt.Fprintf(ac.term.Err, "applied %s\n", plural.Count(done, "change"))
		}
		return err
	})
	return cmd
}

// startScratch runs an empty node in this process. It listens on loopback, and only its random token opens it.
func startScratch(ctx context.Context) (_ definitions.Server, stop func(), err error) {
	dir, err := os.MkdirTemp("", "assay-rehearsal-")
	if err != nil {
		return definitions.Server{}, nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	ready, ended := make(chan string, 1), make(chan struct{})
	stop = func() {
		cancel()
		<-ended
		os.RemoveAll(dir)
	}

	token := rand.Text() + rand.Text()
	var server definitions.Server
	var failure error
	go func() {
		defer close(ended)
		var settings *config.Settings
		if settings, failure = scratchSettings(dir, token); failure == nil {
			silent := cli.Terminal{Out: io.Discard, Err: io.Discard, LookupEnv: noEnvironment}
			failure = serveNode(ctx, silent, settings, nil, func(n *node.Node, address string) {
				server.Catalog = n.Catalog().Snapshot
				ready <- address
			})
		}
	}()

	select {
	case address := <-ready:
		if server.Client, err = client.New(address, token); err == nil {
			server.Client.Dialect = "mysql"
		}
	case <-ended:
		err = failure
	}
	if err != nil {
		stop()
	}
	return server, stop, err
}

func noEnvironment(string) (string, bool) { return "", false }

func scratchSettings(dir, token string) (*config.Settings, error) {
	inbox, tokens := filepath.Join(dir, "inbox"), filepath.Join(dir, "tokens")
	if err := errors.Join(os.Mkdir(inbox, 0o700), os.WriteFile(tokens, []byte(token+"\n"), 0o600)); err != nil {
		return nil, err
	}
	return config.Load(config.Source{Lookup: noEnvironment, Flags: map[string]string{
		"data": filepath.Join(dir, "data"), "http": "127.0.0.1:0", "token-file": tokens, "inbox-roots": inbox,
		"mirror": "file://" + filepath.Join(dir, "mirror"), "mirror-iceberg": "off",
	}})
}
