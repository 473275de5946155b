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
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// erasureCmd implements "assay erasure". It is not part of "assay erase", where a mistyped subcommand would be a
// person's identifier.
type erasureCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

func (ec erasureCmd) command() *cobra.Command {
	return cli.Group("erasure", "List erasures and show their reports", ec.listCommand(), ec.showCommand())
}

func (ec erasureCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List erasures, newest first", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := c.Erasures(ctx)
		if err != nil {
			return err
		}

		header := []string{"erasure", "requested", "by", "people", "state"}
		return cli.PrintList(ec.term, format, all, header, func(e client.Erasure) []any {
			return []any{e.ID, e.RequestedAt.UTC().Format(time.DateTime), cmp.Or(e.By, "-"), e.Subjects, e.State}
		})
	})
	return cmd
}

func (ec erasureCmd) showCommand() *cobra.Command {
	var format string
	var wait bool
	cmd := &cobra.Command{Use: "show ID", Short: "Show the report of an erasure", Args: cobra.ExactArgs(1)}
	cmd.Flags().BoolVar(&wait, "wait", false, "wait until no query shows the people")
	cli.FormatFlag(cmd, &format)

	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if err := cli.CheckFormat(format); err != nil {
			return err
		}
		if _, err := schema.ParseID(args[0]); err != nil { // keeps a person's identifier out of the URL
			return cli.Usagef("that is not the ID of an erasure; see assay erasure list")
		}

		report, err := c.Erasure(ctx, args[0])
		if err == nil && wait {
			report, err = awaitErasure(ctx, ec.term, c, report.ID)
		}
		if err != nil {
			return err
		}
		return printErasure(ec.term, format, report, "")
	})
	return cmd
}

func awaitErasure(ctx context.Context, term cli.Terminal, c *client.Client, id string) (*client.Erasure, error) {
	return c.AwaitErasure(ctx, id, func(reason string) { fmt.Fprintf(term.Err, "still waiting: %s\n", reason) })
}

func countPeople(n int) string { return fmt.Sprintf("%d %s", n, plural.Pick(n, "person", "people")) }

// printErasure prints a report. In text, the lines of note follow its headline.
func printErasure(term cli.Terminal, format string, e *client.Erasure, note string) error {
	if format == "json" {
		return term.PrintJSON(e)
	}

	fmt.Fprintf(term.Out, "%s\n%s", erasureHeadline(e), note)
	if e.OthersRemain > 0 {
		fmt.Fprintf(term.Out, "This leaves %s of the same %s; see the place \"other numbers\".\n",
			plural.Count(e.OthersRemain, "other number"), plural.Pick(e.Subjects, "patient", "patients"))
	} else if e.OthersErased > 0 {
		fmt.Fprintf(term.Out, "This includes %s.\n", plural.Count(e.OthersErased, "other number"))
	}
	if e.Error != "" {
		fmt.Fprintf(term.Out, "The last attempt stopped and will be repeated: %s\n", e.Error)
	}
	if err := printErasedTables(term, e.Tables, e.KeepsHistory); err != nil {
		return err
	}

	fmt.Fprintln(term.Out)
	header := []string{"place", "state", "detail"}
	return cli.PrintList(term, format, e.Places, header, func(p client.ErasurePlace) []any {
		state := strings.ReplaceAll(p.State, "-", " ")
		if p.State == string(erasure.PlaceUntil) {
			state += p.Until.UTC().Format(" 2006-01-02 15:04 MST")
		}
		return []any{p.Name, state, p.Detail}
	})
}

func erasureHeadline(e *client.Erasure) string {
	var meaning string
	switch erasure.State(e.State) {
	case erasure.Planned:
		return fmt.Sprintf("Dry run for %s: nothing was changed.", countPeople(e.Subjects))
	case erasure.Running:
		meaning = ": some queries may still show them"
	case erasure.Waiting:
		meaning = ": the tables within reach are cleared, but some places still hold copies"
	case erasure.Done:
		meaning = ", except for the places beyond reach"
	}
	return fmt.Sprintf("Erasure %s of %s is %s%s.", e.ID, countPeople(e.Subjects), e.State, meaning)
}

func printErasedTables(term cli.Terminal, tables []client.ErasureTable, keepsHistory bool) error {
	if len(tables) == 0 {
		return nil
	}

	fmt.Fprintln(term.Out)
	header := []string{"table", "rows", "earlier versions", "rejects", "deliveries", "held", "history given up"}
	return cli.PrintList(term, "table", tables, header, func(t client.ErasureTable) []any {
		history := "none"
		if t.Deliveries+t.Versions > 0 && !keepsHistory {
			history = "reading it as it was before"
		}
		if t.Versions > 0 && !keepsHistory {
			history += "; restoring " + plural.Count(t.Versions, "earlier delivery")
		}
		return []any{t.Name, t.Rows, t.EarlierRows, t.Rejects, t.Deliveries, t.Held, history}
	})
}
