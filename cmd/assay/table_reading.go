package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/storage/plural"
)

// settleQuestions returns the proposal for a sample. At a terminal it first asks what the proposal could not decide,
// and each answer counts as that role's flag.
func (tc tableCmd) settleQuestions(
	ctx context.Context, f *sampleFlags, sample *ingest.Sniffed,
) (*blueprint.Blueprint, error) {
	for {
		b, err := f.propose(sample)
		isWatched := cli.IsTerminal(tc.term.In) && cli.IsTerminal(tc.term.Err)
		if err != nil || len(b.Questions) == 0 || f.dryRun || !isWatched {
			return b, err
		}

		q := b.Questions[0]
		answer, err := tc.term.Ask(ctx, fmt.Sprintf("%s Type %s, or none:", q.Text, quotedChoices(q)))
		switch {
		case err != nil:
			return nil, err
		case answer == "":
			return nil, cli.Usagef("nothing was created; answer with --%s", flagOf(q.Role))
		case slices.Contains(q.Choices, answer), q.Several && strings.Contains(answer, "|"):
		case b.Column(answer) == nil && strings.EqualFold(answer, "none"):
			answer = ""
		case b.Column(answer) == nil:
			fmt.Fprintf(tc.term.Err, "%q is no choice, and no column of %s\n", answer, f.from)
			continue
		}
		if err := f.set.Set(flagOf(q.Role), answer); err != nil {
			return nil, err
		}
	}
}

func quotedChoices(q blueprint.Question) string {
	quoted := slices.Clone(q.Choices)
	for i, heading := range quoted {
		quoted[i] = fmt.Sprintf("%q", heading)
	}
	if q.Several && len(quoted) > 1 {
		quoted = append(quoted, "several with | between them")
	}
	return strings.Join(quoted, " or ")
}

func (tc tableCmd) printQuestions(b *blueprint.Blueprint) {
	for _, q := range b.Questions {
		fmt.Fprintf(tc.term.Err, "question: %s Answer with --%s %s\n", q.Text, flagOf(q.Role), quotedChoices(q))
	}
}

// printReading shows the results that the proposal finds in its sample.
func (tc tableCmd) printReading(r *blueprint.Reading) error {
	if r.Results == 0 {
		return nil
	}
	results := plural.Count(r.Results, "result")
	fmt.Fprintf(tc.term.Out, "\nIn the first rows, Assay has understood %s, such as:\n", results)
	for _, text := range r.Examples {
		fmt.Fprintf(tc.term.Out, "  %s\n", strings.Map(printable, text))
	}
	fmt.Fprintln(tc.term.Out)

	header := []string{"test", "results", "units", "typical values"}
	err := cli.PrintList(tc.term, "table", r.Tests, header, func(t blueprint.TestReading) []any {
		return []any{cmp.Or(t.Test, "(none)"), t.Results, strings.Join(t.Units, ", "), t.Typical}
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(tc.term.Out,
		"Without a patient: %d. Without a test: %d. Without a time: %d. Without a value: %d.\n",
		r.Lacking.Patient, r.Lacking.Test, r.Lacking.Time, r.Lacking.Value)
	return err
}

// printable keeps a cell from steering the terminal.
func printable(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}
