package ingest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/advise"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// withCommand adds the command that would load the file to an error, for both curl and the command line. If that
// command leaves records out, the way to keep them comes first.
func (c *conversion) withCommand(e *errs.Error) *errs.Error {
	req, records := c.ld.req, c.reader.Counts.Lines()
	if !c.complete {
		return e.WithHint(
			"the load stopped at the limit; dry_run=1 reads the whole file and proposes a command that loads it")
	}

	notes := slices.Concat(c.file.LayoutWarnings(), c.reader.Findings().Warnings)
	mend := "correct the file"
	if len(notes) > 0 {
		mend = "follow the notes or correct the file"
	}

	c.diagnosis.PointProven = c.target.ProvesPoint() || c.ld.memory.Declared["decimal"] == "." && c.totals.Rows > 0
	c.diagnosis.Codes = c.totals.Profile.Values()
	c.diagnosis.HasTests = meaning.OfTable(c.ld.snapshot(), c.target.Table).Heading(meaning.Test) != ""
	remedy := c.diagnosis.Remedy(records)
	if c.target.Version == 0 {
		c.ld.alterTemplate(&remedy)
	}
	params := maps.Collect(maps.All(req.params))
	if len(remedy.Readings) > 0 && c.measured.Value != 0 {
		return askForNotation(remedy.Readings)
	}
	maps.Copy(params, remedy.Options)

	var first string // what to do before the command
	remaining := c.rejects.Lines - remedy.Recovered
	switch loadsNothing := c.rejects.Count-remedy.Recovered == records; {
	case remaining <= 0:
	case loadsNothing && len(remedy.Alterations) > 0:
		first = fmt.Sprintf("first run: %s; then ", c.commands(remedy.Alterations))
		remaining -= remedy.Kept
	case loadsNothing:
		e.Detail += formatNotes(notes)
		return e.WithHint("no option is known to make these records fit: %s%s", mend, c.typeAdvice())
	case len(remedy.Alterations) > 0:
		first = fmt.Sprintf("to keep the rejected results, first run: %s; with or without them, ",
			c.commands(remedy.Alterations))
	default:
		first = "to keep the rejected records, " + mend + "; without them, "
	}
	had := stored.AcceptedRows(c.replacedDeliveries(c.ld.snapshot()))
	if remaining > 0 && len(remedy.Alterations) == 0 && check.LosesMany(had-(records-remaining), had) {
		first, remaining = fmt.Sprintf("first %s, since its good records are too few to replace the period's %s; then ",
			mend, plural.Count(had, "row")), 0
	}
	notes = append(notes, remedy.Caveats...)
	if remaining > 0 && (req.Options.BadRow == RejectFile || req.Options.MaxRejects.Exceeded(remaining, records)) {
		delete(params, "on_bad_row")
		params["max_rejects"] = strconv.FormatInt(remaining, 10)
		notes = append(notes, fmt.Sprintf("up to %s will be stored as rejected, to be corrected with amends=",
			plural.Count(remaining, "line")))
	}
	if len(remedy.Readings) > 0 {
		first = "check the option that is marked as a guess; if it is right, " + first
	}
	e.Detail += formatNotes(notes)
	if req.answer != nil { // the file is kept, with the options that it has had so far
		maps.DeleteFunc(params, func(name, value string) bool { return req.params[name] == value })
		return e.WithHint("%sanswer again%s", first, strings.TrimSuffix(" with "+advise.Query(params), " with "))
	}
	e.Detail += formatParams(params)
	return e.WithHint("%sthis command loads the file: %s", first, advise.Command(req.FileName, req.Table, params))
}

// askForNotation leaves the choice between notations to the sender, since the wrong one would change results.
func askForNotation(choices []advise.Reading) *errs.Error {
	var readings []infer.Reading
	for _, r := range choices {
		readings = append(readings, infer.Reading{Option: r.Option, Value: r.Value, Effect: r.Effect})
	}
	return infer.Ask(fmt.Sprintf("column %q can be read in several ways", choices[0].Column), readings...)
}

func formatParams(params map[string]string) string {
	return "\nproposed URL parameters: " + advise.Query(params) + "\n"
}

func formatNotes(notes []string) string {
	return strings.Join(append([]string{""}, notes...), "\nnote: ")
}

func (c *conversion) commands(alterations []advise.Alteration) string {
	var commands []string
	for _, a := range alterations {
		commands = append(commands, a.Command(c.target.Table))
	}
	return strings.Join(commands, " && ")
}

// typeAdvice says how to change the type of the first column at fault, if there is one.
func (c *conversion) typeAdvice() string {
	for _, p := range c.rejects.Kinds {
		switch {
		case p.Column == "":
		case c.target.Version == 0:
			return fmt.Sprintf(", or choose another type with template=%s:TYPE", p.Column)
		default:
			return fmt.Sprintf(", or change a wrong type with: assay table retype %s COLUMN TYPE", c.ld.req.Table)
		}
	}
	return ""
}

// alterTemplate turns the alterations of a table that does not exist yet into its template.
func (ld *load) alterTemplate(remedy *advise.Remedy) {
	alterations := remedy.Alterations
	remedy.Alterations = nil
	if _, copied := ld.snapshot().Table(ld.req.Template); copied || len(alterations) == 0 {
		return
	}

	items := templateItem.FindAllString(ld.req.Template, -1)
	for _, a := range alterations {
		items = slices.DeleteFunc(items, func(item string) bool {
			column, _ := parseColumn(strings.TrimSpace(item))
			return strings.EqualFold(column.Name, a.Column)
		})
		items = append(items, a.Column+":"+a.Type.String())
	}
	remedy.Options["template"] = strings.Join(items, ",")
	remedy.Recovered += remedy.Kept
}

// adviseWiderTypes names the retypes that would recover the rejects of a successful load.
func (c *conversion) adviseWiderTypes(r *Receipt) {
	for _, a := range c.diagnosis.Remedy(r.RecordsIn).Alterations {
		if !a.Add {
			r.Warn("column %q rejected values that another type would hold; to load them, run: %s",
				a.Column, a.Command(c.target.Table))
		}
	}
}

// adviseRetypes explains a duplicate whose sender has declared a notation, as the first receipt asked. That changes
// nothing for a column that is text by now.
func (c *conversion) adviseRetypes(r *Receipt) {
	o, table := &c.ld.req.Options, c.target.Table
	if c.ld.evidence == nil || o.TextTypes || !table.Inferred {
		return
	}
	own, err := infer.NewTable(catalog.New().Snapshot(), table.Name, c.file, c.ld.evidence, false)
	if err != nil {
		return // there are no records to judge by
	}

	for i, field := range own.Fields {
		stored := slices.Index(c.target.Fields, field)
		if field < 0 || stored < 0 || table.Columns[stored].Type != schema.TypeVarchar {
			continue
		}
		a := advise.Alteration{Column: table.Columns[stored].Name, Type: own.Table.Columns[i].Type}
		a.Options = o.notationFor(a.Type, cmp.Or(own.Form(i), &infer.ColumnForm{}))
		if a.Options == nil {
			continue
		}

		r.Warnings = slices.DeleteFunc(r.Warnings, func(w string) bool { // the advice that was just followed
			return strings.Contains(w, strconv.Quote(a.Column)) && strings.Contains(w, "declare")
		})
		r.Warn("column %q is already text, so the declared notation changed nothing; to convert it, run: %s",
			a.Column, a.Command(table))
	}
}

// notationFor returns the declared options that concern a column, as a retype takes them, or nil if there are none.
func (o *Options) notationFor(t schema.Type, form *infer.ColumnForm) map[string]string {
	null := strings.Join(o.Null, ",")
	switch {
	case t.IsTemporal() && o.DateFormat+o.TimestampFormat+o.DateFormats+null != "":
		return map[string]string{
			"date_format":      cmp.Or(form.DateFormat, o.DateFormat),
			"timestamp_format": cmp.Or(form.TimestampFormat, o.TimestampFormat),
			"tz":               o.TimeZone,
			"null":             null,
		}
	case t.IsNumeric() && (o.Thousands+null != "" || o.Decimal != "" && !t.IsInteger()):
		return map[string]string{"decimal": o.Decimal, "thousands": o.Thousands, "null": null}
	}
	return nil
}
