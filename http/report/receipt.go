package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/storage/plural"
)

// Summary describes the outcome of a load in one line.
func Summary(r *ingest.Receipt) string {
	what, leftOut := "loaded", LeftOut(r.Rejected, r.Excluded)
	switch {
	case r.Question != nil && r.Rehearsal:
		return "would ask about the headings before it loads the file into " + r.Table
	case r.Question != nil && r.State == receipt.StateHeld:
		return fmt.Sprintf("kept with a question about its headings, and not yet in %s, delivery %s", r.Table,
			r.DeliveryID)
	case r.Rehearsal && r.State == receipt.StateHeld:
		what = "would hold for approval"
	case r.State == receipt.StateHeld:
		what = "held for approval:"
	case !isCurrent(r):
		what = r.State + ", not visible:"
	case r.Duplicate && r.Deleted > 0:
		return fmt.Sprintf("not loaded again: %s deleted since, %d left in %s, %s, delivery %s",
			plural.Count(r.Deleted, "row"), r.Accepted, r.Table, leftOut, r.DeliveryID)
	case r.Duplicate:
		what = "already there:"
	case r.Rehearsal && r.Replaced != nil:
		return fmt.Sprintf("would load %s into %s, %s, in place of delivery %s",
			plural.Count(r.Accepted, "row"), r.Table, leftOut, r.Replaced)
	case r.Rehearsal:
		return fmt.Sprintf("would load %s into %s, %s", plural.Count(r.Accepted, "row"), r.Table, leftOut)
	case r.Replaced != nil:
		what = fmt.Sprintf("replaced %s:", r.Replaced)
	}
	return fmt.Sprintf("%s %s into %s, %s, delivery %s",
		what, plural.Count(r.Accepted, "row"), r.Table, leftOut, r.DeliveryID)
}

// LeftOut counts the records that did not become rows. The excluded ones are those of erased people.
func LeftOut(rejected, excluded int64) string {
	if excluded == 0 {
		return fmt.Sprintf("%d rejected", rejected)
	}
	return fmt.Sprintf("%d rejected, %d excluded (erased people)", rejected, excluded)
}

// Remembered says that a file was read under a remembered reading.
const Remembered = "read with the columns remembered for this header"

// Results says what a load into a table with a key has done, and how far it has looked.
func Results(r *ingest.Receipt) []string {
	n := r.Results
	if n == nil {
		return nil
	}
	counts := fmt.Sprintf("%d new, %d unchanged, %d amended, %d withdrawn", n.New, n.Unchanged, n.Amended, n.Withdrawn)
	if n.Outdated > 0 {
		counts += fmt.Sprintf(", %d outdated by later periods", n.Outdated)
	}
	if n.Repeated > 0 {
		counts += fmt.Sprintf(", %d repeated in later lines", n.Repeated)
	}
	if n.StillDeleted > 0 {
		counts += fmt.Sprintf("; %d still deleted", n.StillDeleted)
	}
	if n.StillUpdated > 0 {
		counts += fmt.Sprintf("; %d still as updated", n.StillUpdated)
	}

	lines := []string{counts, "earlier versions of these results were sought in all periods"}
	if n.From != "" {
		lines[1] = fmt.Sprintf("earlier versions of these results were sought in %s to %s, "+
			"and in the periods of their dates", n.From, n.To)
	}
	if last := len(r.Months) - 1; last > 0 && isCurrent(r) {
		lines = append(lines, fmt.Sprintf("merged into %s to %s", r.Months[0].Period, r.Months[last].Period))
	}
	return lines
}

func isCurrent(r *ingest.Receipt) bool { return r.State == "" || r.State == "live" }

// Receipt describes what was understood, what was rejected and what to do.
func Receipt(r *ingest.Receipt) string {
	if r.Question != nil {
		return Summary(r) + "\n" + Question(r)
	}
	return Summary(r) + "\n" +
		section("Understood", understood(r)) +
		section("Results", Results(r)) +
		section("Columns", columns(r)) +
		section("Who can read it", slices.Collect(strings.Lines(r.Readers))) +
		section("Fixed for later files", r.Fixed) +
		section("Warnings", r.Warnings) +
		section("Notes", r.Notes) +
		section("Rejected", Problems(r.Problems)) +
		section("First rejects", firstRejects(r)) +
		section("What to do", nextSteps(r))
}

func section(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}

	var out strings.Builder
	out.WriteString("\n" + title + "\n")
	for _, line := range lines {
		out.WriteString("  " + strings.TrimRight(printable(line), " ") + "\n")
	}
	return out.String()
}

// printable keeps a file's text from controlling the terminal.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return unicode.ReplacementChar
		}
		return r
	}, s)
}

func understood(r *ingest.Receipt) []string {
	records := fmt.Sprintf("%s: %d accepted, %s",
		plural.Count(r.RecordsIn, "record"), r.Accepted, LeftOut(r.Rejected, r.Excluded))
	if r.Deleted > 0 {
		records += fmt.Sprintf(", %d deleted since", r.Deleted)
	}

	lines := []string{records}
	if r.Source != "" || r.Period != "" {
		lines = append(lines, fmt.Sprintf("source %s, period %s", cmp.Or(r.Source, "none"), cmp.Or(r.Period, "none")))
	}
	if r.FileName != "" {
		lines = append(lines, "file "+r.FileName)
	}
	if r.SentBy != "" {
		lines = append(lines, "sent by "+r.SentBy)
	}
	if c := r.Cut; c != nil {
		lines = append(lines, fmt.Sprintf("chosen from the file's %s by column %s",
			plural.Count(c.Records, "record"), c.Column))
	}
	if r.Remembered {
		lines = append(lines, Remembered)
	}
	if o := r.Outside; o != nil && o.Rows > 0 {
		lines = append(lines, fmt.Sprintf("%s (%.1f %%) dated outside the period, by column %s",
			plural.Count(o.Rows, "row"), 100*o.Share, o.Column))
	}
	if r.Statement == nil {
		lines = append(lines, Layout(&r.Dialect, r.Member, r.Sheet))
	}
	for _, skipped := range r.Aside {
		if skipped.Text != "" {
			lines = append(lines, fmt.Sprintf("skipped line %d: %.80q", skipped.Line, skipped.Text))
		}
	}
	return lines
}

func columns(r *ingest.Receipt) []string {
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "name\ttype\tnulls\trange")
	for _, c := range r.Columns {
		fmt.Fprintf(table, "\n%s\t%s\t%d\t", c.Name, c.Type, c.Nulls)
		if c.Min != "" {
			fmt.Fprintf(table, "%s to %s", c.Min, c.Max)
		}
	}
	table.Flush() //nolint:errcheck // a strings.Builder does not fail
	return strings.Split(out.String(), "\n")
}

// Problems lists rejects by column and cause, one cause per line.
func Problems(problems []reject.Problem) []string {
	return strings.Split((&reject.Problems{Kinds: problems}).String(), "\n  ")[1:]
}

func firstRejects(r *ingest.Receipt) (lines []string) {
	const maxShown = 5
	for _, rec := range r.FirstRejects[:min(len(r.FirstRejects), maxShown)] {
		lines = append(lines, fmt.Sprintf("line %d: %.100q", rec.Line, cmp.Or(rec.Raw, string(rec.RawBase64))))
	}
	return lines
}

func nextSteps(r *ingest.Receipt) []string {
	id := r.DeliveryID.String()
	switch {
	case r.Duplicate && r.Deleted > 0: // a revert would bring the deleted rows back
		return []string{"Nothing was loaded, and the deleted rows are still gone. Check the warnings."}
	case r.Rehearsal:
		return []string{"Nothing was stored. To load the file, send it again without --dry-run or dry_run=1."}
	case r.NeedsMode:
		return []string{
			"The rows are not visible yet, because the period has other results.",
			"To add them: assay delivery approve --mode append " + id,
			"To replace the period: assay delivery approve --mode replace " + id,
			"To discard them: assay delivery decline " + id,
			"Over HTTP, POST to /v1/deliveries/" + id + "/approve?mode=append. Or send the file again with a mode.",
		}
	case r.State == receipt.StateHeld:
		why := r.HeldFor
		if slices.ContainsFunc(r.Warnings, func(w string) bool { return strings.Contains(why, r.WithoutCells(w)) }) {
			why = "check the warnings above." // HeldFor repeats them without the cells that they quote
		}
		return []string{
			"The rows are not visible yet: " + why,
			"To accept them: assay delivery approve " + id,
			"To discard them: assay delivery decline " + id,
			"Over HTTP, POST to /v1/deliveries/" + id + "/approve or to .../reject.",
		}
	case !isCurrent(r):
		return nil
	case r.LinesWithheld:
		return []string{"To see the rejected and skipped lines, you need the LOAD or APPROVE right."}
	case r.Rejected > r.Amended:
		return []string{
			"Correct single cells with: assay delivery correct " + id,
			"Or download the rejected lines from /v1/deliveries/" + id + "/resend.csv and correct them.",
			"Load them into the same table with amends=" + id + " (--amends on the command line).",
		}
	case len(r.Warnings) > 0:
		return []string{"Check the warnings. If the file was misread: assay delivery revert " + id}
	}
	return []string{"Nothing."}
}
