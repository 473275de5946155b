package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/advise"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// headerMismatch is the error of a file whose column names the table refuses, with a proposal to fix it.
type headerMismatch struct {
	cause   *errs.Error
	matches []advise.Match
	columns profile.ColumnMap // the request's own, plus the proposal
	ignored []string          // fields for which there is no column
	target  *infer.Target     // under the proposal
}

func (m *headerMismatch) Error() string { return m.cause.Error() }
func (m *headerMismatch) Unwrap() error { return m.cause }

// matchTable matches a file to a table by column name. If some names differ, it proposes a mapping: in a warning if the
// table accepts the file anyway, and otherwise in a *headerMismatch.
func (ld *load) matchTable(
	ctx context.Context, snap *catalog.Snapshot, table *schema.Table, file *dialect.File, evidence *infer.Evidence,
) (*infer.Target, error) {
	ld.evidence, ld.wide.unmapped = evidence, ""
	t, err := ld.evolve(ctx, snap, table, file, evidence)
	cause := errs.As(err)
	refused := cause != nil && (cause.Code == errcode.NoColumn || cause.Code == "unknown-column")
	fields, columns := infer.Unmatched(table, file)
	if len(fields) == 0 || !refused && (err != nil || len(columns) == 0) {
		return t, err
	}

	m := &headerMismatch{cause: cause, columns: ld.req.Options.Columns.Over(nil)}
	unmatched, unfilled := mismatches(table, file, evidence)
	m.matches = advise.ProposeMapping(unmatched, unfilled, refused)
	renamed := *file
	renamed.Names = slices.Clone(file.Names)
	for _, match := range m.matches {
		m.columns[match.Field.Name] = &match.Column.Name
		renamed.Names[match.Field.Position] = match.Column.Name
	}
	if note := ld.noteOfWideFile(table, file); note != "" {
		switch {
		case !refused:
			t.Warnings, ld.wide.unmapped = append([]string{note}, t.Warnings...), note
		case !fitsLongFile(profile.ResultColumns(snap, table).Test, m.matches, unmatched):
			cause.Detail += ld.noteOfBetterTable(file)
			return nil, cause.WithHint("%s; otherwise name the two with columns=", note)
		}
	}
	if !refused {
		if len(m.matches) > 0 {
			t.Warnings = append(t.Warnings, fmt.Sprintf("some headers look like other names for existing columns; if "+
				"they are, replace this delivery using the mapping columns=%s", m.columns))
		}
		return t, nil
	}

	if cause.Code == errcode.NoColumn && ld.mayLackHeader(table, file, m.matches) {
		cause.Detail += ", and its first line looks like a record" + ld.noteOfBetterTable(file)
		return nil, cause.WithHint("add a first line that names the columns, or declare header=0; if that line is " +
			"the header, declare header=1")
	}

	lenient := *table
	if table.EffectivePolicy().Columns != schema.ColumnsAdd {
		lenient.Policy.Columns = schema.ColumnsIgnore
		fields, _ = infer.Unmatched(table, &renamed)
		for _, field := range fields {
			m.columns[file.Names[field]] = nil
			m.ignored = append(m.ignored, file.Names[field])
		}
	}
	if m.target, err = ld.evolve(ctx, snap, &lenient, &renamed, evidence); err != nil {
		cause.Detail += ld.noteOfBetterTable(file)
		return nil, cause
	}
	return nil, m
}

// mayLackHeader reports whether a mapping of the file's first line may lose a record. In a list of people that would be
// an opt-out, so a digit is enough.
func (ld *load) mayLackHeader(table *schema.Table, file *dialect.File, matches []advise.Match) bool {
	if !file.HeaderIsGuessed() || slices.ContainsFunc(matches, func(m advise.Match) bool { return m.ByName }) {
		return false
	}
	return file.HeaderIsDoubtful() ||
		ld.followList(table) != nil && strings.ContainsAny(strings.Join(file.Headings, ""), "0123456789")
}

// mismatches describes the fields that have no column, and the columns that nothing fills.
func mismatches(table *schema.Table, file *dialect.File, evidence *infer.Evidence) (from, to []advise.Column) {
	types := slices.Repeat([]schema.Type{schema.TypeVarchar}, file.Width)
	if own, err := infer.NewTable(catalog.New().Snapshot(), table.Name, file, evidence, false); err == nil {
		for i, field := range own.Fields {
			if field >= 0 {
				types[field] = own.Table.Columns[i].Type
			}
		}
	}

	fields, columns := infer.Unmatched(table, file)
	for _, i := range fields {
		from = append(from, advise.Column{Name: file.Names[i], Type: types[i], Position: i})
	}
	for _, i := range columns {
		to = append(to, advise.Column{Name: table.Columns[i].Name, Type: table.Columns[i].Type, Position: i})
	}
	return from, to
}

// describe lists the proposal, one field per line.
func (m *headerMismatch) describe() string {
	text := m.cause.Detail + "; nothing was loaded\nproposed mapping:"
	for _, match := range m.matches {
		text += fmt.Sprintf("\n  %q -> %q", match.Field.Name, match.Column.Name)
		if !match.ByName {
			text += " (a guess from type and position: check it)"
		}
	}
	for _, name := range m.ignored {
		text += fmt.Sprintf("\n  %q is left out (ALTER TABLE ADD COLUMN would keep it)", name)
	}
	return text
}

// explainMismatch completes a *headerMismatch by reading the file under the proposed mapping, so that the sender learns
// of all problems at once. It returns other errors unchanged.
func (ld *load) explainMismatch(ctx context.Context, file *dialect.File, err error) error {
	var m *headerMismatch
	if !errors.As(err, &m) {
		return err
	}
	ld.req.Rehearse = true
	c, err := ld.newConversion(file, m.target)
	if err != nil {
		return err
	}
	if err := c.dryRun(ctx, func(*batch.Batch) error { return nil }); err != nil {
		return err
	}

	text := m.describe()
	if c.rejects.Count > 0 {
		text += fmt.Sprintf("\nwith that mapping, %s would be rejected:%s",
			plural.Count(c.rejects.Count, "record"), &c.diagnosis.Problems)
	}
	text += ld.noteOfBetterTable(file)
	if ld.rereadsOnlyDelivery(m.target.Table) {
		text += "\nnote: the table holds only another reading of this file; to take its columns from this reading, " +
			"drop the table and send the file again"
	}
	return c.withCommand(errs.New(m.cause.Kind, m.cause.Code, "%s", text),
		map[string]string{"columns": m.columns.String()})
}

func (ld *load) noteOfBetterTable(file *dialect.File) string {
	other := ld.betterTable(file)
	if other == nil {
		return ""
	}
	return fmt.Sprintf("\nnote: the file fits table %q as it is; check that %q is the table you meant",
		other.Name, ld.req.Table)
}

// betterTable returns the table with the fewest columns that the sender may load and that has one for every field.
func (ld *load) betterTable(file *dialect.File) (best *schema.Table) {
	snap := ld.snapshot()
	for _, t := range snap.Tables() {
		if !ld.sender.SeesTable(t) || ld.sender.Load(t.Name, ld.req.Source, schema.ID{}) != nil ||
			strings.EqualFold(t.Name, ld.req.Table) || t.IsView() || len(file.Headings) == 0 {
			continue
		}

		mapping, badMapping := profile.MappingFor(snap, t, ld.req.Source)
		confirmed, badColumns := profile.RememberedColumns(snap, t, ld.req.Source, file.Headings)
		if badMapping != nil || badColumns != nil { // that table would refuse the file
			continue
		}
		var known profile.ColumnMap
		if mapping != nil {
			known = mapping.Columns
		}
		known = confirmed.Over(known)
		unknown := func(name string) bool {
			_, mapped := known[name]
			return !mapped && t.Column(strings.TrimSpace(name)) < 0
		}
		if !slices.ContainsFunc(file.Headings, unknown) && (best == nil || len(t.Columns) < len(best.Columns)) {
			best = t
		}
	}
	return best
}

// rereadsOnlyDelivery reports whether a manager is sending the one file of an inferred table again.
func (ld *load) rereadsOnlyDelivery(t *schema.Table) bool {
	snap := ld.snapshot()
	isLive := func(d *catalog.Delivery) bool { return d.Removed == 0 }
	return t.Inferred && ld.sender.CanOn(access.Manage, t) == nil && snap.Totals(t.ID).Deliveries == 1 &&
		slices.ContainsFunc(snap.FindBytes(t.ID, ld.req.slot(), ld.sha), isLive)
}

// alwaysDiagnosed is the number of rejects that are diagnosed even while the load is within its limit.
const alwaysDiagnosed = 200

// diagnose examines a chunk's rejects, unless there are many and the load is on course to succeed.
func (c *conversion) diagnose(chunk *rows.Chunk) {
	rejects := chunk.Result.Rejects
	total := c.rejects.Count + int64(len(rejects))
	if c.rejects.Count < alwaysDiagnosed || c.ld.req.Options.MaxRejects.Exceeded(total, c.reader.Counts.Lines()) {
		c.diagnosis.Examine(&chunk.Chunk, rejects)
		c.diagnosed += int64(len(rejects))
	}
}

// tooManyRejects returns the refusal of a load that is over its limit.
func (c *conversion) tooManyRejects() error {
	o, s := &c.ld.req.Options, &c.rejects.Summary
	rejected := fmt.Sprintf("%d of %s", s.Count, plural.Count(c.reader.Counts.Lines(), "record"))
	if s.Lines > s.Count {
		rejected += fmt.Sprintf(" (%d lines, joined by broken quotes)", s.Lines)
	}
	code := "too-many-rejects"
	text := fmt.Sprintf("%s %s rejected, more than max_rejects=%s",
		rejected, plural.Pick(s.Count, "was", "were"), o.MaxRejects)
	if o.BadRow == RejectFile {
		code, text = "bad-row", "a record was rejected and on_bad_row=reject_file"
	}

	text += "; nothing was loaded:"
	for _, r := range s.First {
		text += "\n  " + r.String()
	}
	if c.diagnosed < s.Count {
		text += "\nall records, by their first problem:" + s.String()
		text += fmt.Sprintf("\nall problems in %d of them:%s", c.diagnosed, &c.diagnosis.Problems)
	} else {
		text += "\nall problems, by column:" + c.diagnosis.Problems.String()
	}
	return c.withCommand(errs.New(errs.Limit, code, "%s", text), nil)
}
