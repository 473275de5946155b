package main

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/receipt"
)

func (mc mappingCmd) recordCommand() *cobra.Command {
	var options, notations []string
	cmd := &cobra.Command{
		Use:   "record TABLE SOURCE",
		Short: "Show or change the record of how a source writes",
		Example: `  assay table mapping record labs H0042
  assay table mapping record labs H0042 --set tz=Europe/Vienna --notation value=, --notation taken=%d/%m/%Y`,
		Args: cobra.ExactArgs(2),
	}
	cmd.Flags().StringArrayVar(&options, "set", nil, "record an option, as NAME=VALUE; an empty value forgets it")
	cmd.Flags().StringArrayVar(&notations, "notation", nil,
		"record a decimal separator or date format, as COLUMN=VALUE; an empty value forgets it")

	cmd.RunE = mc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		path := tablePath(args[0]) + "/sources/" + url.PathEscape(args[1])
		if len(options)+len(notations) > 0 {
			if err := editRecord(ctx, c, path, options, notations); err != nil {
				return err
			}
		}
		var record map[string]any
		if err := c.Call(ctx, http.MethodGet, path, nil, &record); err != nil {
			return err
		}
		return mc.term.PrintJSON(record)
	})
	return cmd
}

func editRecord(ctx context.Context, c *client.Client, path string, options, notations []string) error {
	var record struct {
		receipt.Habits
		Version string `json:"version"`
	}
	record.Options, record.Notation = map[string]string{}, map[string]receipt.Notation{}
	if err := c.Call(ctx, http.MethodGet, path, nil, &record); err != nil {
		return err
	}

	for i, item := range slices.Concat(options, notations) {
		name, value, ok := strings.Cut(item, "=")
		switch isOption := i < len(options); {
		case !ok:
			return cli.Usagef("%q is not NAME=VALUE", item)
		case isOption && value == "":
			delete(record.Options, name)
		case isOption:
			record.Options[name] = value
		case value == "":
			delete(record.Notation, name)
		case len(value) == 1:
			record.Notation[name] = receipt.Notation{Decimal: value}
		default:
			record.Notation[name] = receipt.Notation{DateFormat: value}
		}
	}
	return c.Call(ctx, http.MethodPut, path, record, nil)
}
