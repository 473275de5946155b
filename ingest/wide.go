package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// wideReading is what a load knows of a source with wide files. Their first pass reads them as they were sent.
type wideReading struct {
	tests  []dialect.Test
	begun  bool          // the spool opens with one record per result
	asSent *infer.Target // how each field would be read by itself

	unmapped string // the warning for a file that may be wide, but has no such mapping
}

// beginUnpivot examines a wide file again, now as results.
func (ld *load) beginUnpivot(ctx context.Context, snap *catalog.Snapshot, evidence **infer.Evidence) error {
	if ld.wide.tests == nil || ld.wide.begun {
		return nil
	}
	sent, err := ld.openSpool(ctx)
	if err != nil {
		return err
	}
	defer sent.Close()
	ld.recall(snap, sent)
	ld.wide.asSent, _ = infer.NewTable(catalog.New().Snapshot(), "sent", sent, *evidence, false) // nil without rows

	ld.wide.begun = true
	*evidence, err = ld.reexamine(ctx, *evidence)
	return err
}

// unpivot takes ownership of the file. A heading that is unknown may be a new test, so no policy may add or ignore it.
func (ld *load) unpivot(sent *dialect.File) (*dialect.File, error) {
	file, err := sent.Unpivot(ld.wide.tests)
	if err == nil && file.Wide != nil {
		result := profile.ResultColumns(ld.snapshot(), ld.input.Table)
		strays := slices.DeleteFunc(file.Wide.Shared(), func(name string) bool {
			displaced := strings.EqualFold(name, result.Value) || strings.EqualFold(name, result.Test)
			return ld.input.Table.Column(name) >= 0 && !displaced
		})
		if len(strays) > 0 {
			err = errs.New(errs.Meaning, "unknown-column", "the source's mapping does not say what these headings of "+
				"the wide file are: %s; nothing was loaded", naming.Abridge(strays)).
				WithHint("a steward adds a new test to the mapping, with assay table mapping set TABLE SOURCE --add " +
					"--tests 'HEADING:UNIT'; give any other heading its column with columns=")
		}
	}
	if err != nil {
		sent.Close()
	}
	return file, err
}

// checkTestsAgree refuses a file in which the commas of one test, such as 71,5, would make thousands of another's
// 7.385.
func (ld *load) checkTestsAgree(file *dialect.File, t *infer.Target) error {
	alone := ld.wide.asSent
	if file.Wide == nil || alone == nil || file.Dialect.Thousands != "" {
		return nil
	}
	column := t.Table.Column(ld.wide.tests[0].Value)
	mark := string(t.Forms[column].Thousands)
	if mark != "." && mark != "," || ld.memory.Record.Notation[t.Table.Columns[column].Name].Thousands == mark {
		return nil
	}

	for i, c := range alone.Table.Columns {
		inDoubt := slices.ContainsFunc(alone.Questions, func(q infer.Question) bool { return q.Column == c.Name })
		point := cmp.Or(alone.Forms[i].Point, cmp.Or(file.Dialect.Decimal, ".")[0])
		hasFractions := c.Type.Scale >= 3 && string(point) == mark
		if file.Wide.IsValue(alone.Fields[i]) && (inDoubt || hasFractions) {
			return errs.New(errs.Meaning, errcode.AmbiguousFile, "beside the other tests, a value of %q like 1%s234 "+
				"would be 1234; nothing was loaded", c.Name, mark).
				WithHint("write all tests with one decimal separator, or declare thousands=%s if that is meant", mark)
		}
	}
	return nil
}

// noteOfWideFile points to the mapping if a file has neither of a table's test and value columns.
func (ld *load) noteOfWideFile(table *schema.Table, file *dialect.File) string {
	result := profile.ResultColumns(ld.snapshot(), table)
	fields, unfilled := infer.Unmatched(table, file)
	lacks := func(name string) bool { return slices.Contains(unfilled, table.Column(name)) }
	if len(fields) == 0 || !lacks(result.Test) || !lacks(result.Value) {
		return ""
	}
	return fmt.Sprintf("the file has neither %q nor %q; if it has a column for each test, a steward must first name "+
		"those, in the console or with assay table mapping set --tests", result.Test, result.Value)
}

// fitsLongFile reports whether a proposal finds the column of tests. For a wide file, it would take one test for the
// value, and lose the others.
func fitsLongFile(test string, proposal []meaning.Line) bool {
	return slices.ContainsFunc(proposal, func(line meaning.Line) bool { return strings.EqualFold(line.Column, test) })
}
