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
	twins, otherNumbers bool
	asWritten           bool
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

If a patient's number was changed, the dry run names the other numbers. Their rows stay unless you
add --other-numbers, which --yes does not imply.

If nobody has a number, but a stored one differs from it only in leading zeros, case or blanks, the
erasure is refused. Correct the number, or confirm it with --as-written.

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
	cmd.Flags().BoolVar(&f.otherNumbers, "other-numbers", false,
		"also erase the numbers that these patients have had before or since")
	cmd.Flags().BoolVar(&f.asWritten, "as-written", false,
		"erase numbers that nobody has, although stored ones are spelled nearly the same")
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
		list.subjects[i].Twins, list.subjects[i].OtherNumbers = f.twins, f.otherNumbers
		list.subjects[i].AsWritten = f.asWritten
	}

	// Even with --yes, since only a dry run reveals a mistyped identifier.
	plan, err := c.PlanErasure(ctx, list.subjects)
	if err != nil {
		return err
	}
	switch unmatched := describeUnmatched(plan, list) + describeSimilar(plan, list); {
	case f.dryRun:
		return printErasure(ec.term, f.format, plan, unmatched+describeOtherNumbers(plan, list))
	case len(plan.Similar) > 0:
		fmt.Fprint(ec.term.Err, describeSimilar(plan, list))
		return errors.New("nothing was erased; correct the list, or add --as-written")
	case f.yes:
		fmt.Fprint(ec.term.Err, unmatched)
	default:
		if err := ec.confirm(ctx, plan, unmatched+describeOtherNumbers(plan, list)); err != nil {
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

// describeSimilar names the stored numbers that the server has shown.
func describeSimilar(plan *client.Erasure, list *subjectList) (text string) {
	for _, similar := range plan.Similar {
		stored := "a stored number"
		if similar.Identifier != "" {
			stored = fmt.Sprintf("the stored number %q", similar.Identifier)
		}
		text += fmt.Sprintf("Nobody has the number %q, but %s differs only in leading zeros, case or blanks. "+
			"Correct it, or add --as-written.\n", list.subjects[similar.Position-1].Identifier, stored)
	}
	return text
}

// describeOtherNumbers names them, which only a dry run may.
func describeOtherNumbers(plan *client.Erasure, list *subjectList) (text string) {
	for _, other := range plan.OtherNumbers {
		fate := "stays, unless you add --other-numbers"
		if other.Erased {
			fate = "is erased too"
		}
		text += fmt.Sprintf("%q also has the number %q, which %s.\n",
			list.subjects[other.Position-1].Identifier, other.Identifier, fate)
	}
	return text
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
