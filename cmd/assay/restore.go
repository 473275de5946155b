package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
	"github.com/spf13/cobra"
)

// restoreCmd implements "assay restore".
type restoreCmd struct {
	term cli.Terminal
}

func (rc restoreCmd) command() *cobra.Command {
	var from, data, backup, format string
	var lazy, gap, oldAccess bool
	cmd := &cobra.Command{
		Use:   "restore --from URL --data DIR [--backup NAME]",
		Short: "Rebuild a node's data directory from its mirror",
		Args:  cobra.NoArgs,
		Long: `Rebuild a node's data directory from its mirror: first the catalog, then every segment that is
not cold, verified by SHA-256. It only reads the mirror, so it is safe beside a running cluster. An
interrupted restore can be rerun and keeps the intact files.

A backup gets the newest users, access rules and audit log, so that nothing revoked comes back.

After a crash the mirror may lack the files of the last deliveries. They are withdrawn and listed by
table, source and period, to be sent again. Loads acknowledged with ack=mirror are never among them.

A node started on the directory forms a new cluster that others can join. With the same mirror, it
refuses to start while the old cluster runs, and then sets that cluster's last state aside as a backup.`,
		Example: `  assay restore --from file:///backup/assay --data ./new-data
  assay restore --from 's3://bucket/prefix?region=us-east-1' --data ./new-data
  assay restore --from file:///backup/assay --data ./new-data --backup latest`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return rc.run(cmd.Context(), format, node.RestoreOptions{
				From:     from,
				Data:     data,
				Backup:   backup,
				Lazy:     lazy,
				AllowGap: gap,

				OldAccess: oldAccess,
			})
		},
	}
	cli.FormatFlag(cmd, &format)

	fl := cmd.Flags()
	fl.StringVar(&from,
		"from", "", "mirror to restore from: file:///DIR or s3://BUCKET/PREFIX?endpoint=URL&region=R (required)")
	fl.StringVar(&data, "data", "", "data directory to create (required)")
	fl.StringVar(&backup, "backup", "", "catalog backup to restore, or latest (default: replay the whole log)")
	fl.BoolVar(&lazy, "lazy", false,
		"leave segments in the mirror until a query or assay repair fetches them; verify reports them as missing")
	fl.BoolVar(&gap, "allow-gap", false, "stop at a gap in the catalog log and skip damaged files, instead of failing")
	fl.BoolVar(&oldAccess, "old-access", false, "with --backup: keep its users and access rules instead of the newest")
	cmd.MarkFlagRequired("from") //nolint:errcheck // the flag exists
	cmd.MarkFlagRequired("data") //nolint:errcheck // the flag exists
	return cmd
}

func (rc restoreCmd) run(ctx context.Context, format string, o node.RestoreOptions) error {
	if err := checkNoCatalog(o.Data); err != nil {
		return err
	}
	if o.OldAccess && o.Backup == "" {
		return cli.Usagef("--old-access needs --backup")
	}

	var p *cli.Progress
	defer func() {
		if p != nil {
			p.End()
		}
	}()

	var reported int64
	o.Logger = slog.New(slog.NewTextHandler(rc.term.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
	o.Progress = func(done, total int64) {
		if p == nil {
			p = rc.term.NewProgress("restore", total)
		}
		p.Add(done - reported)
		reported = done
	}
	out, err := node.Restore(ctx, o)
	if err != nil {
		return err
	}

	if format == "json" {
		return rc.term.PrintJSON(map[string]any{
			"catalog_index": out.Index, "files": out.Files, "bytes": out.Bytes,
			"lost": append([]loss.Delivery{}, out.Lost...),
		})
	}

	fmt.Fprintf(rc.term.Out, "restored catalog index %d and %s, %s, into %s\n",
		out.Index, plural.Count(out.Files, "file"), bytesize.Format(out.Bytes), o.Data)
	printLost(rc.term.Out, out.Lost)
	if o.Backup != "" {
		return rc.explainBackup(o)
	}
	_, err = fmt.Fprintf(rc.term.Out, "\nThis directory has no statements or loads after catalog_index %d. If it "+
		"replaces a lost cluster, repeat those; the loads are all listed unless the mirror was out of reach. "+
		"The mirror is unchanged until a node serves this directory with it.\n", out.Index)
	return err
}

func (rc restoreCmd) explainBackup(o node.RestoreOptions) error {
	rules := "Users, access rules and the lists that those read are the newest"
	if o.OldAccess {
		rules = "Users and access rules are those of the backup, so later revocations are undone"
	}
	_, err := fmt.Fprintf(rc.term.Out,
		"\nThe rows are those of the backup, including any that were deleted since. %s. "+
			"The mirror is unchanged until a node serves this directory with it.\n", rules)
	return err
}

// checkNoCatalog refuses a directory that already has a catalog, so that a restore never mixes two.
func checkNoCatalog(data string) error {
	d, err := os.Open(filepath.Join(data, "raft"))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the data directory: %w", err)
	}
	defer d.Close()
	if _, err := d.Readdirnames(1); errors.Is(err, io.EOF) {
		return nil
	}
	return cli.Usagef("%s already contains a catalog; restore into a new directory", data)
}
