package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
	"github.com/spf13/cobra"
)

func (tc tableCmd) attachCommand() *cobra.Command {
	var exclude []string
	var format string
	cmd := &cobra.Command{
		Use:   "attach TABLE LOCATION",
		Short: "Create a table from external Parquet files without copying them",
		Args:  cobra.ExactArgs(2),
		Long: `Create a table from the Parquet files at a location: a file, a directory tree or
s3://BUCKET/PREFIX/. The files are read in place and never modified. Their sizes and footer hashes
are recorded; if a file changes, queries fail until you attach the table again.

The directory of a Delta Lake or Iceberg table is attached at its newest snapshot; attach it again
to see later changes. An Iceberg table can also be named by a *.metadata.json file.

The location must be readable by the server and allowed by its --attach-root.`,
		Example: `  assay table attach labs /data/exports/labs.parquet
  assay table attach visits s3://lake/visits/ --exclude payload`,
	}
	cmd.Flags().StringArrayVar(&exclude, "exclude", nil, "column to exclude, such as a nested one (repeatable)")
	cli.FormatFlag(cmd, &format)

	cmd.RunE = tc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		location, err := locationURL(args[1])
		if err != nil {
			return cli.Usage(err)
		}

		var v struct {
			tableOutput
			api.AttachOutcome
		}
		body := api.AttachRequest{Location: location, Format: "parquet", Exclude: exclude}
		if err := c.Call(ctx, http.MethodPost, tablePath(args[0])+"/attach", body, &v); err != nil {
			return err
		}
		if format == "json" {
			return tc.term.PrintJSON(v)
		}

		state := ""
		if v.Unchanged {
			state = ", unchanged"
		}

		_, err = fmt.Fprintf(tc.term.Out, "table %s: %s and %s in %s (%s)%s\n", v.Name, plural.Count(v.Rows, "row"),
			plural.Count(len(v.Columns), "column"), plural.Count(v.Files, "file"), bytesize.Format(v.Bytes), state)
		return err
	})
	return cmd
}

// locationURL converts a path to a file URL. URLs are returned unchanged.
func locationURL(text string) (string, error) {
	if strings.HasPrefix(text, "s3://") || strings.HasPrefix(text, "file://") {
		return text, nil
	}

	full, err := filepath.Abs(text)
	if err != nil {
		return "", err
	}
	return (&url.URL{Scheme: "file", Path: filepath.ToSlash(full)}).String(), nil
}
