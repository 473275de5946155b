package report

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
)

// Question shows how a kept file would be read, and how to answer.
func Question(r *ingest.Receipt) string {
	q := r.Question
	return section("The results would be", q.Examples) +
		section("The headings would be read so", headings(q.Headings)) +
		section("Why Assay asks", q.Doubts) +
		section("Warnings", r.Warnings) +
		section("What to do", waysToAnswer(r))
}

func headings(all []receipt.Heading) []string {
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	for _, h := range all {
		becomes := cmp.Or(h.Column, "left out")
		if h.Test != "" {
			becomes = strings.TrimSuffix("the test "+h.Test+" in "+h.Unit, " in ")
		} else if h.Beside {
			becomes = "belongs to a test"
		}
		if h.Guess {
			becomes += " (a guess)"
		}
		cells := strings.Join(h.Cells, " | ")
		fmt.Fprintf(table, "%s\t%s\t%s\n", printable(h.Heading), printable(becomes), printable(cells))
	}
	table.Flush() //nolint:errcheck // a strings.Builder does not fail
	return strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
}

func waysToAnswer(r *ingest.Receipt) []string {
	id, q := r.DeliveryID.String(), r.Question
	switch {
	case r.Rehearsal:
		return []string{"Nothing was stored. Send the file without --dry-run or dry_run=1, and then answer."}
	case r.State != receipt.StateHeld:
		return []string{"Nothing. The file no longer waits: " + r.HeldFor}
	}

	steps := []string{
		"If that is right: assay delivery answer " + id,
		"If not, name the right heading, as with --patient, --time, --test, --value or --unit; --dry-run shows it.",
	}
	if len(q.Open) > 0 {
		steps = []string{"Name what is missing: assay delivery answer " + id + " --" +
			strings.Join(q.Open, " HEADING --") + " HEADING"}
	}
	return append(steps,
		"Over HTTP, POST to /v1/deliveries/"+id+"/answer, with patient_column=HEADING and so on.",
		"The answer also holds for this source's later files. Without one, the file is deleted on "+
			q.Expires.Format(time.DateOnly)+".")
}
