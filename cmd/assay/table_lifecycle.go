package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/plural"
	"github.com/spf13/cobra"
)

// lifecycleFlags are those of "assay table lifecycle". An empty limit stays as it is.
type lifecycleFlags struct {
	local, keep, unit, confirm, format string
	dryRun                             bool
}

func (tc tableCmd) lifecycleCommand() *cobra.Command {
	var f lifecycleFlags
	cmd := &cobra.Command{
		Use:   "lifecycle TABLE",
		Short: "Show or set how many periods a table keeps on disk, and at all",
		Args:  cobra.ExactArgs(1),
		Long: `Show which periods of a table are on disk and which are cold, or change its limits. Cold periods
live in the mirror alone and can still be queried and corrected. Periods beyond --keep-periods are retired
with their rejects; that needs the code that --dry-run prints.`,
		Example: `  assay table lifecycle labs --local-periods 6
  assay table lifecycle labs --keep-periods 120 --dry-run`,
	}
	flags := cmd.Flags()
	flags.StringVar(&f.local, "local-periods", "", "how many of the newest periods stay on disk: a number, 0 or all")
	flags.StringVar(&f.keep, "keep-periods", "", "how many of the newest periods are kept: a number or all")
	flags.StringVar(&f.unit, "unit", "", "what they count: year, quarter, month, week or day (default: as most files)")
	flags.BoolVar(&f.dryRun, "dry-run", false, "show what the limits would do, and change nothing")
	flags.StringVar(&f.confirm, "confirm", "", "the code from a dry run that showed the periods to retire")
	cli.FormatFlag(cmd, &f.format)

	cmd.RunE = tc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		report, err := f.send(ctx, c, tablePath(args[0])+"/lifecycle")
		if err != nil {
			return err
		}
		return tc.printLifecycle(report, &f)
	})
	return cmd
}

func (f *lifecycleFlags) send(ctx context.Context, c *client.Client, path string) (*lifecycle.Report, error) {
	if f.confirm != "" && f.keep == "" {
		return nil, cli.Usagef("--confirm needs the --keep-periods of its dry run")
	}

	var now, next lifecycle.Report
	if err := c.Call(ctx, http.MethodGet, path, nil, &now); err != nil || f.local+f.keep+f.unit == "" {
		return &now, err
	}

	limits := now.Limits
	limits.Unit = calendar.Unit(f.unit)
	if err := cmp.Or(
		parseLimit("local-periods", f.local, &limits.LocalPeriods),
		parseLimit("keep-periods", f.keep, &limits.KeepPeriods),
	); err != nil {
		return nil, err
	}

	query := url.Values{"dry_run": {strconv.FormatBool(f.dryRun)}, "confirm": {f.confirm}}
	err := c.Call(ctx, http.MethodPut, path+"?"+query.Encode(), limits, &next)
	if p, ok := errors.AsType[*client.Problem](err); ok && p.Code == errcode.RetentionUnconfirmed {
		p.Hint = "run it with --dry-run to see what would go"
	}
	return &next, err
}

func parseLimit(flag, text string, limit **int) error {
	n, err := strconv.Atoi(text)
	switch {
	case text == "all":
		*limit = nil
	case err == nil:
		*limit = &n
	case text != "":
		return cli.Usagef("--%s is %q, but must be a number or all", flag, text)
	}
	return nil
}

func (tc tableCmd) printLifecycle(r *lifecycle.Report, f *lifecycleFlags) error {
	if f.format == "json" {
		return tc.term.PrintJSON(r)
	}

	header := []string{"period", "place", "deliveries", "rows", "rejects", "on disk", "cold"}
	err := cli.PrintList(tc.term, f.format, r.Periods, header, func(p lifecycle.Period) []any {
		return []any{
			p.Period, p.Place, p.Deliveries, p.Rows, p.Rejects,
			bytesize.Format(p.LocalBytes), bytesize.Format(p.ColdBytes),
		}
	})
	if err != nil {
		return err
	}

	limit := func(n *int) string {
		if n == nil {
			return "all " + string(cmp.Or(r.Unit, "period")) + "s"
		}
		return plural.Count(*n, string(r.Unit))
	}
	fmt.Fprintf(tc.term.Err, "on disk: %s; kept: %s\n", limit(r.LocalPeriods), limit(r.KeepPeriods))
	if r.Unconfirmed {
		fmt.Fprintf(tc.term.Err, "retention waits since a restore, and retires nothing; to go on, use %s\n",
			r.ConfirmFlags())
	} else if f.dryRun && r.Confirm != "" {
		fmt.Fprintf(tc.term.Err,
			"nothing was changed; to retire the expired periods, use --confirm %s instead of --dry-run\n", r.Confirm)
	} else if f.dryRun {
		fmt.Fprintln(tc.term.Err, "nothing was changed")
	} else if r.Confirm != "" {
		fmt.Fprintln(tc.term.Err, "the expired periods are being retired in the background")
	}
	return nil
}
