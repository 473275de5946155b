package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/plural"
)

// scheduleCmd implements "assay schedule".
type scheduleCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (sc scheduleCmd) command() *cobra.Command {
	remove := sc.changeCommand("remove", "Remove a schedule and its history", (*client.Client).DeleteSchedule)
	remove.Aliases = []string{"delete"}
	return cli.Group("schedule", "Run statements, write files and send notices when they are due",
		sc.listCommand(),
		sc.addCommand(),
		sc.remindCommand(),
		sc.showCommand(),
		sc.runCommand(),
		sc.runsCommand(),
		sc.changeCommand("pause", "Stop starting runs", (*client.Client).PauseSchedule),
		sc.changeCommand("resume", "End a pause", (*client.Client).ResumeSchedule),
		remove,
	)
}

func (sc scheduleCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List schedules", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = sc.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := c.Schedules(ctx)
		if err != nil {
			return err
		}

		header := []string{"schedule", "state", "owner", "runs", "next run", "last run"}
		return cli.PrintList(sc.term, format, all, header, func(s client.Schedule) []any {
			last := "-"
			if s.LastRun != nil {
				last = s.LastRun.State + " " + timeText(&s.LastRun.EndedAt)
			}
			return []any{s.Name, s.State, orDash(s.Owner), triggerText(&s), optionalTime(s.NextRunAt), last}
		})
	})
	return cmd
}

func triggerText(s *client.Schedule) string {
	switch {
	case s.OnDelivery != "":
		return "when a delivery to " + s.OnDelivery + " changes"
	case s.Compare != "":
		return "a period of " + s.Compare + " is complete"
	case s.Remind != "":
		return reminderText(s)
	case s.OnPeriodComplete != "":
		return "when a period of " + s.OnPeriodComplete + " is complete"
	}
	return "at " + s.Cron + " (" + cmp.Or(s.TimeZone, "UTC") + ")"
}

func optionalTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return timeText(&t)
}

func (sc scheduleCmd) addCommand() *cobra.Command {
	var spec client.ScheduleSpec
	cmd := &cobra.Command{
		Use:     "add NAME SQL (--cron EXPRESSION | --on-delivery TABLE | --on-period-complete TABLE)",
		Aliases: []string{"create"},
		Short:   "Create or replace a schedule, which runs with its owner's rights",
		Args:    cobra.ExactArgs(2),
		Example: `  assay schedule add nightly 'REFRESH MATERIALIZED VIEW top' --cron '30 2 * * *' --tz Europe/Vienna
  assay schedule add extract 'SELECT * FROM labs WHERE _period = :period' \
    --on-period-complete labs --file 's3://exports/labs-{period}.parquet'
  assay schedule add negative 'SELECT 1 FROM labs WHERE value < 0' --on-delivery labs --notify lab@example.org`,
	}

	fl := cmd.Flags()
	fl.StringVar(&spec.Cron, "cron", "", "minute, hour, day, month and weekday; or @daily, @every 10m and the like")
	fl.StringVar(&spec.OnDelivery, "on-delivery", "", "run when a delivery to this table changes")
	fl.StringVar(&spec.OnPeriodComplete, "on-period-complete", "", "run when all sources of this table have delivered")
	fl.StringVar(&spec.TimeZone, "tz", "", "zone of --cron, the statement and file names (default: the platform's)")
	fl.StringVar(&spec.Database, "database", "", "database of unqualified table names")
	fl.StringVar(&spec.File, "file", "", "write the result to this path or URL on the server, within --export-roots")
	fl.StringArrayVar(&spec.Notify, "notify", nil, "webhook URL or mail address to tell if the query returns rows")
	fl.StringVar(&spec.OncePer, "once-per", "", "notify only of rows whose value in this column is new")
	fl.BoolVar(&spec.SkipExisting, "skip-existing", false, "with --once-per, do not notify of today's rows")
	fl.StringVar(&spec.Description, "description", "", "what the schedule is for")
	fl.BoolVar(&spec.Paused, "paused", false, "start no runs until it is resumed")
	retries := fl.Int("retries", 0, "further attempts after a failure (default 5, and 3 days' worth for a notice)")
	dialect := dialectFlag(cmd)
	cmd.MarkFlagsOneRequired("cron", "on-delivery", "on-period-complete")
	cmd.MarkFlagsMutuallyExclusive("cron", "on-delivery", "on-period-complete")

	cmd.RunE = sc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		spec.SQL, c.Dialect = args[1], *dialect
		if fl.Changed("retries") {
			spec.Retries = retries
		}
		if strings.HasPrefix(spec.File, "/") {
			spec.File = "file://" + spec.File
		}

		s, err := c.PutSchedule(ctx, args[0], spec)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(sc.term.Out, "schedule %s runs %s\n", s.Name, triggerText(s))
		return err
	})
	return cmd
}

func (sc scheduleCmd) showCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "show NAME",
		Short: "Show a schedule as JSON",
		Args:  cobra.ExactArgs(1),
		RunE: sc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			s, err := c.Schedule(ctx, args[0])
			if err != nil {
				return err
			}
			return sc.term.PrintJSON(s)
		}),
	}
}

// changeCommand takes a verb that ends in e.
func (sc scheduleCmd) changeCommand(
	verb, short string, change func(*client.Client, context.Context, string) error,
) *cobra.Command {
	return &cobra.Command{
		Use:   verb + " NAME",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: sc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			if err := change(c, ctx, args[0]); err != nil {
				return err
			}
			_, err := fmt.Fprintf(sc.term.Out, "schedule %s %sd\n", args[0], verb)
			return err
		}),
	}
}

func (sc scheduleCmd) runCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "run NAME", Short: "Run a schedule now, even a paused one", Args: cobra.ExactArgs(1)}
	source := cmd.Flags().String("source", "", "value of :source")
	period := cmd.Flags().String("period", "", "value of :period, or the period to remind of")
	detach := cmd.Flags().Bool("detach", false, "print the run's ID instead of waiting for its first attempt")

	cmd.RunE = sc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		run, err := c.RunSchedule(ctx, args[0], *source, *period)
		if err == nil && !*detach {
			run, err = c.AwaitScheduleRun(ctx, args[0], run.ID)
		}

		switch {
		case err != nil:
		case *detach:
			_, err = fmt.Fprintln(sc.term.Out, run.ID)
		case run.Error != nil || !run.Ended():
			err = fmt.Errorf("run %d (%s): %s", run.Number, run.State, outcomeText(run))
		default:
			_, err = fmt.Fprintf(sc.term.Out, "run %d succeeded: %s\n", run.Number, outcomeText(run))
		}
		return err
	})
	return cmd
}

func outcomeText(run *client.ScheduleRun) string {
	switch {
	case run.Error != nil:
		return run.Error.Code + ": " + oneLine(run.Error.Message)
	case run.WaitsFor != "":
		return "an earlier run must be retried first"
	case !run.Ended():
		return "-"
	}

	text := plural.Count(run.Rows, "row")
	if run.File != "" {
		text += " in " + run.File
	}
	if run.Notified > 0 {
		text += ", " + plural.Count(run.Notified, "notice") + " sent"
	}
	if len(run.Warnings) > 0 {
		text += " (" + strings.Join(run.Warnings, ", ") + ")"
	}
	return text
}

func (sc scheduleCmd) runsCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{
		Use: "runs NAME", Aliases: []string{"history"}, Short: "List runs, newest first", Args: cobra.ExactArgs(1),
	}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = sc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		all, err := c.ScheduleRuns(ctx, args[0])
		if err != nil {
			return err
		}

		header := []string{"run", "state", "trigger", "due", "attempts", "next try", "outcome"}
		return cli.PrintList(sc.term, format, all, header, func(r client.ScheduleRun) []any {
			trigger := strings.Join(strings.Fields(r.Trigger+" "+r.Source+" "+r.Period), " ")
			return []any{
				r.Number, r.State, trigger, timeText(&r.DueAt), r.Attempts, optionalTime(r.RetryAt), outcomeText(&r),
			}
		})
	})
	return cmd
}
