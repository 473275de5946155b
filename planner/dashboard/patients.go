package dashboard

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/storage/errs"
)

const withheldText = "This card names a patient, so it is shown only to those who read identifiers in clear."

// CheckShared refuses to share a dashboard with a reader to whom it would name a patient.
func CheckShared(d saved.Dashboard, reader naming.Reader, readerName string) error {
	refusal := func(part string) error {
		return errs.New(errs.Conflict, naming.Code, "%s names a patient, and %q does not read identifiers in clear, "+
			"so the dashboard cannot be shared with them", part, readerName).WithHint("%s", naming.Advice)
	}
	for _, f := range d.Filters {
		if len(reader.InFilter(f.Table, f.Column, f.Default)) > 0 {
			return refusal(fmt.Sprintf("the default of filter %q", f.Name))
		}
	}
	for i, card := range d.Cards {
		if len(reader.Patients(textOf(card, d.Filters))) > 0 {
			return refusal(fmt.Sprint("card ", i+1))
		}
	}
	return nil
}

// textOf returns the SQL of a card with the values that it and some filters give to its parameters.
func textOf(card saved.Card, filters []saved.DashboardFilter) naming.Text {
	text := naming.Text{SQL: card.SQL, Params: naming.SingleValues(card.Params)}
	for _, f := range filters {
		for _, name := range []string{f.Name, f.Name + "_from", f.Name + "_to"} {
			text.Params[name] = append(text.Params[name], f.Default...)
		}
	}
	return text
}

// Withhold returns a dashboard without the patients that it would name to a reader. It may have been shared by an
// earlier release, or before a table got its subject or a role changed.
func Withhold(d saved.Dashboard, reader naming.Reader) saved.Dashboard {
	var named []string
	for _, f := range d.Filters {
		named = append(named, reader.InFilter(f.Table, f.Column, f.Default)...)
	}
	for _, card := range d.Cards {
		named = append(named, reader.Patients(textOf(card, d.Filters))...)
	}
	if len(named) == 0 {
		return d
	}

	redact := redactor(named).Replace
	d.Title, d.Description = redact(d.Title), redact(d.Description)
	d.Filters, d.Cards = slices.Clone(d.Filters), slices.Clone(d.Cards)
	for i, f := range d.Filters {
		d.Filters[i].Label = redact(f.Label)
		if slices.ContainsFunc(f.Default, func(value string) bool { return slices.Contains(named, value) }) {
			d.Filters[i].Default = nil
		}
	}
	for i, card := range d.Cards {
		if len(reader.Patients(textOf(card, nil))) > 0 {
			card = saved.Card{Kind: saved.CardText, Text: withheldText, Width: card.Width, Height: card.Height}
		}
		card.Title, card.Text, card.View = redact(card.Title), redact(card.Text), redact(card.View)
		card.Chart = maps.Clone(card.Chart)
		for setting, value := range card.Chart {
			card.Chart[setting] = redact(value)
		}
		d.Cards[i] = card
	}
	return d
}

// redactor removes the numbers that titles repeat. A single character would be found in any text.
func redactor(constants []string) *strings.Replacer {
	isPadding := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	var pairs []string
	for _, constant := range constants {
		if number := strings.TrimFunc(constant, isPadding); len(number) > 1 {
			pairs = append(pairs, number, "…")
		}
	}
	return strings.NewReplacer(pairs...)
}
