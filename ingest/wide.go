package ingest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// wideReading is what a load knows of a source with wide files. Their first pass reads them as they were sent.
type wideReading struct {
	tests  []dialect.Test
	begun  bool          // the spool opens with one record per result
	asSent *infer.Target // how each field would be read by itself
}

// beginUnpivot makes the spool open with one record for each result. The file must then be examined again.
func (ld *load) beginUnpivot(sent *dialect.File) {
	ld.wide.asSent, _ = infer.NewTable(catalog.New().Snapshot(), "sent", sent, ld.evidence, false) // nil without rows
	ld.wide.begun = true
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
				WithHint("name them with columns=, or remove them from the file")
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
