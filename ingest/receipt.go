package ingest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/plural"
)

// Receipt is the result of a load.
type Receipt = receipt.Receipt

// receipt describes a finished conversion, except for its segments.
func (c *conversion) receipt() *Receipt {
	req, counts := c.ld.req, &c.reader.Counts
	identity := &catalog.Delivery{ID: c.ld.id, Source: req.Source, Period: req.Period, SHA256: c.ld.sha}
	r := receipt.New(identity, c.target, c.totals)
	r.BytesIn, r.RecordsIn = c.ld.body.Bytes(), counts.Records
	if c.file.Wide != nil {
		r.WideLines = counts.Lines()
	}
	r.Ledger = c.byteLedger()
	r.FileName, r.SentBy = keptFileName(req.FileName), c.ld.sender.Principal().Name
	if req.isCut() {
		req.part.describeCut(r)
	}
	r.AsCut = c.ld.digestAsCut()

	r.Dialect, r.DecimalDeclared = c.file.Dialect, c.file.DecimalDeclared
	r.Member, r.Sheet = c.ld.body.Member, c.ld.body.Sheet
	r.Blank = counts.Blank
	r.Header, r.HeaderLine = counts.Header, c.file.HeaderLine
	r.Preamble, r.Trailer = c.file.BaseLine, counts.Trailer
	r.Aside = slices.Concat(c.file.Preamble, c.reader.Trailer)

	r.Rejected, r.RejectLines = c.rejects.Count, c.rejects.Lines
	r.Problems, r.FirstRejects = c.rejects.Kinds, c.firstRejects()
	if !req.Amends.IsZero() {
		r.Amends, r.Corrects = &req.Amends, c.corrected
	}

	r.Mapping, r.Remembered = req.Options.columnParams(), c.ld.header.recalled
	if c.target.Version == 0 {
		r.Fixed = req.fixedChoices(c.target.Table, c.totals)
		r.Readers = c.ld.sender.describeReaders(c.target.Table)
	}
	if req.Source != "" && req.Amends.IsZero() {
		r.Record = c.ld.memory.NextRecord(r, &c.ld.input, c.target.Proven)
	}
	c.addWarnings(r)
	c.describeGeneratedKeys(r)
	c.ld.memory.Remark(r, &c.ld.input, c.ld.heals != nil)
	c.warnOfMissingResults(r)
	c.warnOfOtherUnits(r)
	c.sortRemarks(r)
	return r
}

// firstRejects returns the rejects that a receipt quotes, each with the place of its faulty cell.
func (c *conversion) firstRejects() []reject.Record {
	first := slices.Clone(c.rejects.First)
	if len(first) == 0 {
		return first
	}

	editor := c.editor()
	for i := range first {
		first[i].CellSpan = editor.Locate(&first[i])
	}
	return first
}

func (c *conversion) editor() *reject.Editor {
	return reject.EditorOf(c.file.AsSent(), c.target.Table, c.file.FieldsAsSent(c.target.Fields))
}

// keptFileName returns a name without its folders, which say more about the sender's machine than about the file.
func keptFileName(name string) string {
	name = name[strings.LastIndexAny(name, `/\`)+1:]
	return source.Truncate(strings.ToValidUTF8(name, "\uFFFD"), MaxSlotNameBytes)
}

// isMisplaced reports whether the file belongs to another period. Any date column might be a birthday or an admission,
// so the table must have a time, or the column must have fitted the period of the source's last file.
func (c *conversion) isMisplaced(outside *slots.Outside) bool {
	m, _ := measure.Of(c.ld.snapshot(), c.target.Table)
	before := cmp.Or(c.ld.memory.Previous, &Receipt{}).Outside
	hasFitted := before != nil && before.Column == outside.Column && slots.IsTolerated(before.Rows, before.Dated)
	return (m.Time != "" || hasFitted) && check.IsMisplaced(outside.Rows, outside.Dated)
}

func (c *conversion) addWarnings(r *Receipt) {
	req := c.ld.req
	r.Warnings = slices.Concat(r.Warnings, c.ld.body.Warnings, c.ld.warnings, c.reader.Findings().Warnings)
	r.Notes = slices.Concat(r.Notes, c.ld.body.Notes, c.ld.notes, c.file.Renames)
	outside, warning := c.totals.Dates.Result()
	r.Outside = outside
	if warning = c.adviseOnDates(outside, warning); warning != "" {
		r.Warnings = append(r.Warnings, warning)
		if c.isMisplaced(outside) {
			c.target.Classify(finding.MisplacedMonth, warning)
		}
	}
	c.adviseWiderTypes(r)
	if r.Excluded > 0 {
		r.Warn("%s", receipt.DescribeExcluded(r.Excluded, "record"))
		// The hospital need not change its export, so a warning would hold each file that has such a patient.
		c.target.Weigh(convert.Routine, r.Warnings[len(r.Warnings)-1])
	}
	if req.Options.MaxRejects.tolerates(r.RejectLines, r.RecordsIn) {
		r.Warn("%d of %d records %s rejected and not loaded: up to %d faulty records do not stop a file "+
			"that is mostly sound; correct them with amends=, or set max_rejects=0 to refuse such files", r.Rejected,
			r.RecordsIn, req.tense(plural.Pick(r.Rejected, "was", "were"), "would be"), smallFileRejects)
	}

	if n := r.Trailer; n > 0 && req.Options.Trailer == "" {
		r.Warn("the last %s set aside as a trailer; declare trailer=0 if that is wrong",
			plural.Pick(n, "record was", fmt.Sprintf("%d records were", n)))
		if previous := c.ld.memory.Previous; previous != nil && previous.Trailer >= n {
			c.target.Weigh(convert.Routine, r.Warnings[len(r.Warnings)-1])
		}
	}
	if nulls := slices.Min(c.totals.Nulls); nulls > 0 && c.file.EmptyLinesAreNull() {
		r.Warn("the file has one column, so an empty line is a record: %d of %d NULL", nulls, r.Accepted)
	}
}
