package main

import (
	"context"
	"net/url"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
)

// runAsJob implements "assay sql --job".
func (sc sqlCmd) runAsJob(
	ctx context.Context, c *client.Client, f *sqlFlags, statements []string, params map[string]string,
) error {
	if len(statements) != 1 {
		return cli.Usagef("--job takes one statement")
	}
	query := url.Values{}
	if f.database != "" {
		query.Set("database", f.database)
	}
	if f.dialect != "" {
		query.Set("dialect", f.dialect)
	}
	if f.ansiQuotes {
		query.Set("ansi_quotes", "1")
	}

	id, err := announceJob(ctx, sc.term, c, "/v1/jobs?"+query.Encode(), map[string]any{
		"sql": statements[0], "params": params,
	})
	if err == nil {
		_, err = printResult(ctx, sc.term, c, id)
	}
	return err
}
