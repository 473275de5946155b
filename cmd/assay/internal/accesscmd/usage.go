package accesscmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
)

// usageSQL leaves a sum NULL if a part of it is withheld.
const usageSQL = `SELECT %s, SUM(queries) AS queries, SUM(refused) AS refused,
  IF(COUNT(cache_hits) = COUNT(*), SUM(cache_hits), NULL) AS cache_hits,
  IF(COUNT(bytes_scanned) = COUNT(*), SUM(bytes_scanned), NULL) AS bytes_scanned
FROM assay.usage WHERE day >= :since GROUP BY %[1]s ORDER BY %[1]s`

func (c commands) usage() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "usage",
		Short:   "Show how much queries have read; the table assay.usage has the details",
		Args:    cobra.NoArgs,
		Example: "  assay usage --by endpoint,day --since 2025-03-01",
	}
	by := cmd.Flags().StringSlice("by", []string{"user"}, "user, role, endpoint or day; several with commas")
	since := cmd.Flags().String("since", "", "the first day, in UTC; by default the first of this month")
	format := cmd.Flags().StringP("output", "o", "table", "table, csv, json or another format of assay sql")

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, _ []string) error {
		columns := map[string]string{"user": "user_name", "role": "role_names", "endpoint": "endpoint", "day": "day"}
		var keys []string
		for _, name := range *by {
			keys = append(keys, columns[name])
		}
		if len(keys) == 0 || slices.Contains(keys, "") {
			return cli.Usagef("--by takes user, role, endpoint and day")
		}

		first := cmp.Or(*since, time.Now().UTC().Format("2006-01")+"-01")
		if _, err := time.Parse(time.DateOnly, first); err != nil {
			return cli.Usagef("--since %q is not a date such as 2025-03-01", first)
		}
		_, err := server.Run(ctx, client.Statement{
			SQL:    fmt.Sprintf(usageSQL, strings.Join(keys, ", ")),
			Format: *format,
			Params: map[string]string{"since": first},
		}, c.term.Out)
		return err
	})
	return cmd
}
