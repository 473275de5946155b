package receipt

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/storage/schema"
)

// Scrub removes erased patients from every text of a receipt, and reports whether it found any. lines may be nil.
func (r *Receipt) Scrub(lines *exclude.Lines, t *schema.Table) (changed bool) {
	if lines == nil {
		return false
	}
	replace := func(text *string, with func(string) string) {
		clean := with(*text)
		changed = changed || clean != *text
		*text = clean
	}

	changed = r.dropRangeOfIdentifiers(lines, t)
	for i := range r.FirstRejects {
		changed = lines.Blank(&r.FirstRejects[i]) || changed
	}
	for i := range r.Aside {
		replace(&r.Aside[i].Text, lines.Skipped)
	}
	replace(&r.HeaderLine, lines.Skipped) // it may be a record that was taken for a header
	for _, text := range r.messages() {
		replace(text, lines.Scrub)
	}
	if r.Record != nil && lines.Scrub(r.Record.Options["sheet"]) != r.Record.Options["sheet"] {
		delete(r.Record.Options, "sheet")
		changed = true
	}
	for _, note := range r.statements() {
		if lines.Scrub(note.Text) != note.Text { // an earlier release stored the literals
			*note, changed = *NewNote(lines.Scrub(note.Text), note.By), true
		}
	}
	return changed
}

// dropRangeOfIdentifiers removes a finding on the range of the subject column if an erased patient's number is one of
// its ends. Only a receipt from before the table named its subject has such a finding.
func (r *Receipt) dropRangeOfIdentifiers(lines *exclude.Lines, t *schema.Table) (dropped bool) {
	if r.Comparison == nil {
		return false
	}
	r.Comparison.Differences = slices.DeleteFunc(r.Comparison.Differences, func(d Difference) bool {
		if d.Check != "range" || t.Column(d.Column) != t.ColumnByID(t.Subject.Column) ||
			!slices.ContainsFunc(strings.Fields(d.Before+" "+d.Now), lines.Names) {
			return false
		}
		r.Warnings = slices.DeleteFunc(r.Warnings, func(w string) bool { return strings.HasPrefix(w, d.Text) })
		dropped = true
		return true
	})
	return dropped
}

// messages returns the texts that may quote the file.
func (r *Receipt) messages() []*string {
	all := []*string{&r.FileName, &r.Member, &r.Sheet, &r.NothingToSend}
	for i := range r.Warnings {
		all = append(all, &r.Warnings[i])
	}
	for i := range r.Notes {
		all = append(all, &r.Notes[i])
	}
	for i := range r.Findings {
		all = append(all, &r.Findings[i].Text)
	}
	for i := range r.Problems {
		all = append(all, &r.Problems[i].Column, &r.Problems[i].Reason)
	}
	for _, c := range r.Columns {
		for i := range c.Evidence {
			all = append(all, &c.Evidence[i].Why)
		}
	}
	if r.Comparison != nil {
		for i := range r.Comparison.Differences {
			d := &r.Comparison.Differences[i]
			all = append(all, &d.Test, &d.Before, &d.Now, &d.Text)
		}
	}
	return all
}

func (r *Receipt) statements() []*StatementNote {
	all := []*StatementNote{r.Statement}
	for _, c := range r.Changes {
		all = append(all, c.StatementNote)
	}
	return slices.DeleteFunc(all, func(n *StatementNote) bool { return n == nil })
}
