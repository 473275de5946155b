package accesscmd

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/bytesize"
)

const strictFlag = "strict-warnings"

// limitField is one member of api.Limits, under the name of its flag.
type limitField struct {
	name, usage string
	value       *int64
}

func limitFields(l *api.Limits) []limitField {
	return []limitField{
		{"scan-bytes-per-query", "stored bytes that one statement may read, such as 10GB", &l.ScanBytesPerQuery},
		{"scan-bytes-per-day", "stored bytes that may be read in a day (UTC)", &l.ScanBytesPerDay},
		{"scan-bytes-per-month", "stored bytes that may be read in a month (UTC)", &l.ScanBytesPerMonth},
		{"requests-per-second", "requests a second, on each node", &l.RequestsPerSecond},
		{"concurrent-queries", "queries at once, on each node", &l.ConcurrentQueries},
		{"rows-per-hour", "rows of results an hour, on each node", &l.RowsPerHour},
		{"bytes-per-hour", "bytes of results an hour, on each node", &l.BytesPerHour},
	}
}

func (f limitField) set(text string) (err error) {
	if strings.Contains(f.name, "bytes") {
		*f.value, err = bytesize.Parse(text)
	} else {
		*f.value, err = strconv.ParseInt(text, 10, 64)
	}
	if err != nil {
		return cli.Usagef("--%s %q is not a number of %s", f.name, text, f.usage)
	}
	return nil
}

func (c commands) listLimits() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List the limits of users, roles and networks", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)
	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, _ []string) error {
		rules, err := client.List[api.LimitRule](ctx, server, "/v1/limits")
		if err != nil {
			return err
		}
		return c.printLimits(format, rules...)
	})
	return cmd
}

func (c commands) printLimits(format string, rules ...api.LimitRule) error {
	return cli.PrintList(c.term, format, rules, []string{"for", "limits", "networks"}, func(r api.LimitRule) []any {
		var set []string
		for _, f := range limitFields(&r.Limits) {
			if *f.value != 0 {
				set = append(set, f.name+"="+strconv.FormatInt(*f.value, 10))
			}
		}
		if r.Limits.StrictWarnings {
			set = append(set, strictFlag)
		}
		return []any{cmp.Or(r.Grantee, r.Network), cell(set), cell(r.Limits.Networks)}
	})
}

func (c commands) setLimits() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "set NAME",
		Short:   "Change some limits of a user or role; 0 removes one",
		Args:    cobra.ExactArgs(1),
		Example: "  assay limit set analyst --scan-bytes-per-query 10GB --scan-bytes-per-month 1TB",
	}
	for _, f := range limitFields(&api.Limits{}) {
		cmd.Flags().String(f.name, "", f.usage)
	}
	strict := cmd.Flags().Bool(strictFlag, false, "refuse values without their unit or sign where no warning shows")

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		rules, err := client.List[api.LimitRule](ctx, server, "/v1/limits")
		if err != nil {
			return err
		}
		rule := api.LimitRule{Grantee: args[0]}
		named := func(r api.LimitRule) bool { return r.Network == "" && strings.EqualFold(r.Grantee, args[0]) }
		if i := slices.IndexFunc(rules, named); i >= 0 {
			rule = rules[i]
		}

		for _, f := range limitFields(&rule.Limits) {
			if flag := cmd.Flags().Lookup(f.name); flag.Changed {
				if err := f.set(flag.Value.String()); err != nil {
					return err
				}
			}
		}
		if cmd.Flags().Changed(strictFlag) {
			rule.Limits.StrictWarnings = *strict
		}
		if err := server.Call(ctx, http.MethodPut, "/v1/limits", rule, nil); err != nil {
			return err
		}
		return c.printLimits("table", rule)
	})
	return cmd
}
