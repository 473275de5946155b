package ingest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/schema"
)

// These lists are never modified.
var (
	// recalledOptions apply to a source's later files too. Notation is recorded by column instead, so the only
	// value of thousands is none.
	recalledOptions = []string{"tz", "encoding", "null", "quoted_null", "subseconds", "sheet", "exports", "thousands"}
	// watchedOptions describe one file. If the next lacks one and is read otherwise for that, it gets a warning.
	watchedOptions = []string{
		"delimiter", "quote", "escape", "header", "skip", "trailer", "header_rows", "header_join", "row_names", "trim",
		"filler", "backslashes", "hidden", "merged",
	}
)

// memory is what a load knows of its source.
type memory struct {
	record     receipt.StoredRecord
	previous   *Receipt          // of the source's latest file, or nil
	declared   map[string]string // by the request itself
	mapped     map[string]string // by the mapping, in place of the request
	notes      []string          // on the options that the request did not have
	unreadable bool
}

func isRecorded(option string) bool {
	return slices.Contains(recalledOptions, option) || slices.Contains(watchedOptions, option)
}

func checkCharset(name string) error {
	_, err := source.ParseCharset(name)
	return err
}

// recallSource reads the record. Loads without a source may come from anyone, and have none.
func (ld *load) recallSource(ctx context.Context) {
	m, snap := &ld.memory, ld.snapshot()
	m.declared = ld.req.Options.Parameters()
	m.declared["exports"] = ld.req.Options.Exports
	table, exists := snap.Table(ld.req.Table)
	if !exists || ld.req.Source == "" || !ld.req.Amends.IsZero() {
		return
	}

	var err error
	if m.record, m.previous, err = ld.loader.recordOf(ctx, snap, table, ld.req.Source); err != nil {
		ld.loader.cfg.Logger.Warn("cannot read the source's record", "delivery", ld.id, "error", err)
		m.unreadable = true
	}
}

// applyRecord completes how the file is opened. The content's identity stays that of the request, so that a file which
// is sent twice is a duplicate whatever the source has declared in between.
func (ld *load) applyRecord() {
	m, input := &ld.memory, &ld.input
	given := input.Options.Parameters()
	m.mapped = maps.Clone(given)
	maps.DeleteFunc(m.mapped, func(name, _ string) bool { return m.declared[name] != "" || !isRecorded(name) })

	usual := dialect.ParseOptions(func(name string) string {
		applies := name == "tz" || name == "subseconds" ||
			(name == "null" || name == "quoted_null" || name == "thousands") && input.Format != source.Parquet
		if !applies || given[name] != "" || m.record.Options[name] == "" {
			return ""
		}
		m.notes = append(m.notes, fmt.Sprintf("read with %s=%s, as this source's record says",
			name, m.record.Options[name]))
		return m.record.Options[name]
	})
	slices.Sort(m.notes)
	input.Options.FillFrom(&usual)
	if input.Table != nil && ld.amended == nil {
		input.Options.TimeZone = cmp.Or(input.Options.TimeZone, ld.tableZone)
	}

	input.Usual = dialect.Usual{Charset: m.record.Options["encoding"], DateFormats: map[string]string{}}
	for column, n := range m.record.Notation {
		if form, err := n.Form(); err == nil && form.Date != nil && !convert.IsInferable(form.Date) {
			input.Usual.DateFormats[strings.ToLower(column)] = n.DateFormat
		}
	}
}

// priors returns what decides the cells with two readings. Corrections are read like their delivery.
func (ld *load) priors() map[string]infer.Prior {
	if ld.amended != nil {
		priors := ld.amended.Priors()
		for name, n := range ld.amended.Notations("") {
			if p := priors[name]; n.Decimal != "" {
				p.Form.Point = n.Decimal[0]
				priors[name] = p
			}
		}
		return priors
	}

	priors := map[string]infer.Prior{}
	for name, p := range ld.memory.previous.Priors() {
		p.Form = convert.Form{NullWords: p.Form.NullWords} // its notation may have been a guess
		priors[name] = p
	}
	for name, n := range ld.memory.record.Notation {
		if form, err := n.Form(); err == nil {
			p := priors[name]
			form.NullWords = p.Form.NullWords
			p.Form, p.Unconfirmed = form, n.Basis == receipt.BasisUnconfirmed
			priors[name] = p
		}
	}
	return priors
}

// nextRecord returns the source's record with what this file adds.
func (c *conversion) nextRecord(r *Receipt) *receipt.StoredRecord {
	m := &c.ld.memory
	next := &receipt.StoredRecord{Edit: m.record.Edit, Usual: m.record.Usual, Scales: c.sample.scales(r)}
	next.PaddedTo = c.sample.identifiers.width()
	if len(m.mapped) > 0 {
		next.Mapped = m.mapped
	}
	next.Habits = receipt.Habits{Options: map[string]string{}, Notation: map[string]receipt.Notation{}}
	for _, name := range recalledOptions {
		if m.mapped[name] == "" {
			next.Options[name] = cmp.Or(m.declared[name], m.record.Options[name])
		}
	}
	for _, name := range watchedOptions {
		next.Options[name] = m.declared[name]
	}
	if m.declared["sheet"] != "" { // by name, since a position may shift
		next.Options["sheet"] = r.Sheet
	}
	if !strings.EqualFold(next.Options["thousands"], "none") {
		delete(next.Options, "thousands")
	}
	maps.DeleteFunc(next.Options, func(_, value string) bool { return value == "" })

	maps.Copy(next.Notation, m.record.Notation)
	for _, column := range r.Columns {
		n, old := receipt.NotationFrom(c.target.Proven[column.Name], column.Type, receipt.BasisProved), next.Notation[column.Name]
		if n.IsEmpty() || !r.ShowsNotation(column) {
			continue
		}
		if n.Decimal == old.Decimal && n.DateFormat == old.DateFormat && old.Basis != receipt.BasisUnconfirmed {
			n.Thousands, n.Basis = cmp.Or(n.Thousands, old.Thousands), old.Basis
		}
		usual, recalled := c.ld.input.Usual.DateFormats[strings.ToLower(column.Name)]
		if r.Declares(column) && (!recalled || usual != n.DateFormat) {
			n.Basis = receipt.BasisDeclared
		}
		next.Notation[column.Name] = n
	}
	return next
}

// remarkOnRecord says which options came from the record, and warns of those that the sender may have forgotten.
func (c *conversion) remarkOnRecord(r *Receipt) {
	m := &c.ld.memory
	r.Notes = append(r.Notes, m.notes...)
	if m.unreadable && c.ld.heals == nil {
		r.Warn("the source's last receipt could not be read; check that no option, such as tz=, is missing")
	}

	given := c.ld.input.Options.Parameters()
	for _, name := range slices.Concat(recalledOptions, watchedOptions) {
		value, mappedBefore := m.record.Options[name], m.record.Mapped[name]
		switch isWatched := name == "encoding" || slices.Contains(watchedOptions, name); {
		case value != "" && m.mapped[name] != "" && readWithout(r, name, value):
			r.Warn("the source's last file was sent with %s=%s, and this one was read with %[1]s=%[3]s, as its "+
				"mapping says; if that is wrong, send the file again with the option, and have the mapping changed",
				name, value, m.mapped[name])
		case given[name] != "":
		case value == "" && mappedBefore != "" && readWithout(r, name, mappedBefore):
			r.Warn("the source's last file was read with %s=%s, which its mapping no longer says; if it still "+
				"applies, send the file again with it", name, mappedBefore)
		case value != "" && isWatched && readWithout(r, name, value):
			r.Warn("the source's last file was sent with %s=%s, and this one was read without; if it still applies, "+
				"send the file again with it", name, value)
		}
	}
}

// readWithout reports whether an option could have changed how a file was read.
func readWithout(r *Receipt, name, value string) bool {
	switch {
	case name == "encoding":
		usual, _ := source.ParseCharset(value) // it has loaded a file
		return r.Dialect.Charset != "" && !strings.HasPrefix(r.Dialect.Charset, "utf") &&
			r.Dialect.Charset != string(usual)
	case name == "tz":
		hasTime := func(c receipt.Column) bool { return c.Type.Kind == schema.Timestamp }
		return value != cmp.Or(r.Dialect.TimeZone, "UTC") && slices.ContainsFunc(r.Columns, hasTime)
	case r.Dialect.Format != "":
		return false
	case name == "trailer":
		return value != strconv.FormatInt(r.Trailer, 10)
	}
	option := dialect.ParseOptions(url.Values{name: {value}}.Get)
	with, err := option.Apply(r.Dialect)
	return err != nil || !reflect.DeepEqual(with, r.Dialect)
}
