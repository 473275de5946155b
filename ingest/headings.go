package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// headerMismatch is the error of a file whose column names the table refuses.
type headerMismatch struct{ cause *errs.Error }

func (m *headerMismatch) Error() string { return m.cause.Error() }
func (m *headerMismatch) Unwrap() error { return m.cause }

// matchTable matches a file to a table by column name. If a mapping could help, its error is a *headerMismatch.
func (ld *load) matchTable(
	ctx context.Context, snap *catalog.Snapshot, table *schema.Table, file *dialect.File, evidence *infer.Evidence,
) (*infer.Target, error) {
	ld.evidence, ld.matched = evidence, table
	if err := ld.refuseStrayCorrections(snap, table, file); err != nil {
		return nil, err
	}
	t, err := ld.evolve(ctx, snap, table, file, evidence)
	if cause := errs.As(err); cause != nil && (cause.Code == errcode.NoColumn || cause.Code == "unknown-column") {
		if fields, _ := infer.Unmatched(table, file); len(fields) > 0 {
			return nil, &headerMismatch{cause}
		}
	}
	if err != nil {
		return nil, err
	}
	ld.wide.unmapped = ld.noteOfWideFile(table, file)
	if ld.wide.unmapped != "" {
		t.Warnings = append([]string{ld.wide.unmapped}, t.Warnings...)
		if _, hasMeasure := measure.Of(snap, table); hasMeasure {
			t.Classify(finding.MissingIdentifiers, ld.wide.unmapped)
		}
	}
	return t, nil
}

func (ld *load) sampleSpool(ctx context.Context) ([][]string, error) {
	file, err := ld.openSpool(ctx)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return rows.Sample(ctx, file)
}

// mappingProposal has a line for each field of a file that has no column of its name.
type mappingProposal struct {
	file      *dialect.File
	lines     []meaning.Line
	dropsRest bool // a field without a column must be left out, since the table does not add one
}

func (ld *load) proposeMapping(file *dialect.File, sample [][]string) *mappingProposal {
	unmatched, unfilled := infer.Unmatched(ld.matched, file)
	roles := meaning.OfTable(ld.snapshot(), ld.matched)
	lines := meaning.Map(meaning.Fields(file.Names, sample), unmatched, roles, unfilled)
	for i, line := range lines {
		if line.High != "" {
			lines[i].Column = dialect.RangeTarget(line.Column, line.High)
		}
	}
	return &mappingProposal{file: file, lines: lines}
}

func isByWords(line meaning.Line) bool { return line.Column != "" && !line.Guess }
func isGuess(line meaning.Line) bool   { return line.Guess }
func isOpen(line meaning.Line) bool    { return len(line.Choices) > 0 }

// columns returns the request's own columns=, plus the lines that need no answer.
func (p *mappingProposal) columns(own profile.ColumnMap) profile.ColumnMap {
	proposed, headings := profile.ColumnMap{}, p.file.MappingNames()
	for _, line := range p.lines {
		switch {
		case line.Column != "":
			proposed[headings[line.Field]] = &line.Column
			// Only fields that the mapping names are merged.
			hasItsName := func(name string) bool { return strings.EqualFold(name, line.Column) }
			if other := slices.IndexFunc(p.file.Names, hasItsName); other >= 0 && !p.file.Ignores(other) {
				proposed[headings[other]] = &line.Column
			}
		case p.dropsRest && !isOpen(line):
			proposed[headings[line.Field]] = nil
		}
	}
	return proposed.Over(own)
}

// String lists the proposal, one field per line. The console reads these lines.
func (p *mappingProposal) String() string {
	quoted := func(texts []string, separator string) string {
		var all []string
		for _, text := range texts {
			all = append(all, strconv.Quote(text))
		}
		return cmp.Or(strings.Join(all, separator), "none")
	}

	text, headings := "proposed mapping:", p.file.MappingNames()
	for _, line := range p.lines {
		heading, examples := headings[line.Field], quoted(line.Examples, ", ")
		switch {
		case isOpen(line):
			text += fmt.Sprintf("\n  %q -> ? (perhaps %s; values like %s)", heading,
				quoted(line.Choices[:min(len(line.Choices), maxChoices)], " or "), examples)
		case line.Guess:
			text += fmt.Sprintf("\n  %q -> %q (a guess: check it; values like %s)", heading, line.Column, examples)
		case line.Column != "":
			text += fmt.Sprintf("\n  %q -> %q", heading, line.Column)
		case p.dropsRest:
			text += fmt.Sprintf("\n  %q is left out", heading)
		}
	}
	return text
}

// maxChoices bounds the columns that a line of a proposal lists.
const maxChoices = 6

// suggestMapping warns if the table has taken or ignored fields that are probably meant for the columns that it has.
func (ld *load) suggestMapping(file *dialect.File, t *infer.Target, sample func() ([][]string, error)) error {
	if ld.matched == nil {
		return nil
	}
	if fields, columns := infer.Unmatched(ld.matched, file); len(fields) == 0 || len(columns) == 0 {
		return nil
	}
	cells, err := sample()
	if err != nil {
		return err
	}
	p := ld.proposeMapping(file, cells)
	p.lines = slices.DeleteFunc(p.lines, func(line meaning.Line) bool { return !isByWords(line) })
	if len(p.lines) > 0 {
		t.Warnings = append(t.Warnings, fmt.Sprintf("some headers look like other names for existing columns; if "+
			"they are, replace this delivery using the mapping columns=%s", p.columns(ld.req.Options.Columns)))
	}
	return nil
}

// explainMismatch completes a *headerMismatch with a proposal. It returns other errors unchanged.
func (ld *load) explainMismatch(ctx context.Context, file *dialect.File, refusal error) error {
	m, isMismatch := errors.AsType[*headerMismatch](refusal)
	if !isMismatch || ld.isTrial {
		return refusal
	}
	sample, err := ld.sampleSpool(ctx)
	if err != nil {
		return err
	}
	table, cause, notes := ld.matched, m.cause, ld.noteOfBetterTable(file)
	p := ld.proposeMapping(file, sample)
	p.dropsRest = table.EffectivePolicy().Columns != schema.ColumnsAdd

	test := profile.ResultColumns(ld.snapshot(), table).Test
	if note := ld.noteOfWideFile(table, file); note != "" && !fitsLongFile(test, p.lines) {
		cause.Detail += notes
		return cause.WithHint("%s; otherwise name the two with columns=", note)
	}
	if cause.Code == errcode.NoColumn && !slices.ContainsFunc(p.lines, isByWords) && ld.mayLackHeader(table, file) {
		cause.Detail += ", and its first line looks like a record" + notes
		return cause.WithHint("add a first line that names the columns, or declare header=0; if that line is " +
			"the header, declare header=1")
	}

	if slices.ContainsFunc(p.lines, func(l meaning.Line) bool { return p.dropsRest && l.Column == "" && !isOpen(l) }) {
		notes += "\nnote: ALTER TABLE ADD COLUMN would keep a heading that is left out"
	}
	if ld.rereadsOnlyDelivery(table) {
		notes += "\nnote: the table holds only another reading of this file; to take its columns from this reading, " +
			"drop the table and send the file again"
	}
	return ld.refuseWithProposal(ctx, cause, p, notes)
}

// mayLackHeader reports whether a mapping of the file's first line may lose a record. In a list of people that would be
// an opt-out, so a digit is enough.
func (ld *load) mayLackHeader(table *schema.Table, file *dialect.File) bool {
	mayBeEntry := ld.followList(table) != nil && strings.ContainsAny(strings.Join(file.Headings, ""), "0123456789")
	return file.HeaderIsGuessed() && (file.HeaderIsDoubtful() || mayBeEntry)
}

// refuseWithProposal prints a command only for a proposal that is complete, and under which the file has been read. The
// sender thus learns of all problems at once.
func (ld *load) refuseWithProposal(ctx context.Context, cause *errs.Error, p *mappingProposal, notes string) error {
	columns := p.columns(ld.req.Options.Columns)
	e := errs.New(cause.Kind, cause.Code, "%s; nothing was loaded\n%s", cause.Detail, p)
	fixes := map[string]string{"columns": columns.String()}
	if ld.canRemember(p.file, columns) { // or next month's file would be refused again
		fixes["remember"] = "1"
	}
	soFar := formatParams(ld.req.paramsWith(fixes))
	if slices.ContainsFunc(p.lines, isOpen) {
		e.Detail += notes + soFar
		return e.WithHint("say which column each heading with a ? fills: add HEADING:COLUMN, or HEADING: to leave it "+
			"out, to columns=%s", columns)
	}

	c, err := ld.tryMapping(ctx, columns)
	if errs.Is(err, errs.Meaning) {
		next := errs.As(err)
		e.Detail += "\nwith that mapping, " + next.Detail + notes + soFar
		return e.WithHint("beside columns=%s, %s", columns, next.Hint)
	} else if err != nil {
		return err
	}

	if c.rejects.Count > 0 {
		e.Detail += fmt.Sprintf("\nwith that mapping, %s would be rejected:%s",
			plural.Count(c.rejects.Count, "record"), &c.diagnosis.Problems)
	}
	e.Detail += notes
	if c.roles.LimitsAreSwapped() {
		return e.WithHint("with that mapping, most lower limits are above the upper ones; correct the file's " +
			"headings, or name its columns with columns=")
	}
	e = c.withCommand(e, fixes)
	if slices.ContainsFunc(p.lines, isGuess) {
		e.Hint = "check the lines that are marked as a guess; if they are right, " + e.Hint
	}
	return e
}

// tryMapping converts the whole spool as a load with the given columns= would. The load cannot go on afterwards.
func (ld *load) tryMapping(ctx context.Context, columns profile.ColumnMap) (*conversion, error) {
	ld.isTrial, ld.req.Rehearse = true, true
	ld.req.Options.Columns = columns
	ld.input.Rename = columns.Over(ld.input.Rename)
	evidence, err := ld.reexamine(ctx, ld.evidence)
	if err != nil {
		return nil, err
	}
	file, target, err := ld.openTarget(ctx, ld.snapshot(), &evidence)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	c, err := ld.newConversion(file, target)
	if err != nil {
		return nil, err
	}
	if err := c.selectPart(ctx); err != nil {
		return nil, err
	}
	return c, c.dryRun(ctx, func(*batch.Batch) error { return nil })
}
