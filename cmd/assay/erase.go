package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
)

// eraseCmd implements "assay erase".
type eraseCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

type eraseFlags struct {
	subjectFlags
	dryRun, yes, noWait bool
	twins               bool
	format              string
}

func (ec eraseCmd) command() *cobra.Command {
	f := &eraseFlags{}
	cmd := &cobra.Command{
		Use:   "erase [IDENTIFIER...]",
		Short: "Erase people from every table that has a subject",
		Long: `Erase people from every table that has a subject, and keep them out of later loads. This needs the
ERASE right and cannot be undone. The command shows what would go and asks first. It then waits
until no query shows the people, and prints the report; 'assay erasure' shows it again later.

--file reads one identifier per line, or a CSV file or workbook with the headings identifier and
source. Unlike arguments, a file stays out of the shell's history.`,
		Example: `  assay erase P1042 P2077 --source H0042 --dry-run
  assay erase --file requests.csv
  assay erase --file requests.xlsx --column Fallnummer --source-column Haus --yes -o json`,
	}
	f.add(cmd)
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "only show what would be erased")
	cmd.Flags().BoolVarP(&f.yes, "yes", "y", false, "erase without asking")
	cmd.Flags().BoolVar(&f.noWait, "no-wait", false, "return as soon as the erasure has started")
	cmd.Flags().BoolVar(&f.twins, "twins", false, "also erase under the sources that differ only in case or blanks")
	cli.FormatFlag(cmd, &f.format)

	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		return ec.run(ctx, c, f, args)
	})
	return cmd
}

func (ec eraseCmd) run(ctx context.Context, c *client.Client, f *eraseFlags, args []string) error {
	if err := cli.CheckFormat(f.format); err != nil {
		return err
	}
	if f.file == "-" && !f.yes && !f.dryRun {
		return cli.Usagef("standard input holds the list, so it cannot confirm: add --dry-run or --yes")
	}
	list, err := f.read(ctx, ec.term, args)
	if err != nil {
		return err
	}
	for i := range list.subjects {
		list.subjects[i].Twins = f.twins
	}

	// Even with --yes, since only a dry run reveals a mistyped identifier.
	plan, err := c.PlanErasure(ctx, list.subjects)
	if err != nil {
		return err
	}
	switch unmatched := describeUnmatched(plan, list); {
	case f.dryRun:
		return printErasure(ec.term, f.format, plan, unmatched)
	case f.yes:
		fmt.Fprint(ec.term.Err, unmatched)
	default:
		if err := ec.confirm(ctx, plan, unmatched); err != nil {
			return err
		}
	}

	report, err := c.Erase(ctx, list.subjects)
	if err != nil {
		return err
	}
	if !f.noWait {
		fmt.Fprintf(ec.term.Err, "erasure %s has started, and continues if you interrupt this command\n", report.ID)
		if report, err = awaitErasure(ctx, ec.term, c, report.ID); err != nil {
			return err
		}
	}
	return printErasure(ec.term, f.format, report, "")
}

func describeUnmatched(plan *client.Erasure, list *subjectList) string {
	if len(plan.Unmatched) == 0 {
		return ""
	}
	return fmt.Sprintf("Found nowhere: %s. An erasure still keeps them out of later loads.\n",
		list.locate(plan.Unmatched))
}

// confirm shows the dry run beside the question, so that standard output holds only the report.
func (ec eraseCmd) confirm(ctx context.Context, plan *client.Erasure, unmatched string) error {
	if err := printErasure(cli.Terminal{Out: ec.term.Err}, "table", plan, unmatched); err != nil {
		return err
	}
	agreed, err := ec.term.Confirm(ctx, fmt.Sprintf("\nErase %s? This cannot be undone.", countPeople(plan.Subjects)))
	if err == nil && !agreed {
		return errors.New("nothing was erased; answer yes, or add --yes")
	}
	return err
}
