package ingest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// slotColumn is a column that a load fills with its source or period.
type slotColumn struct{ option, name, value string }

func (r *Request) slotColumns() []slotColumn {
	return slices.DeleteFunc([]slotColumn{
		{"source", r.Options.SourceColumn, r.Source},
		{"period", r.Options.PeriodColumn, calendar.Canonical(r.Period)},
	}, func(c slotColumn) bool { return c.name == "" })
}

// addSlotColumns adds the slot columns that the table lacks, if its policy allows.
func (ld *load) addSlotColumns(snap *catalog.Snapshot, t *infer.Target) (err error) {
	for _, c := range ld.req.slotColumns() {
		switch i := t.Table.Column(c.name); {
		case i >= 0 && t.Fields[i] >= 0:
			t.Note(fmt.Sprintf("%s_column= was ignored because the file has column %q", c.option, c.name))
		case c.value == "":
			return errs.New(errs.Invalid, "no-slot", "%s_column= needs a value to fill in", c.option).
				WithHint("add %s=", c.option)
		case i < 0 && t.Table.EffectivePolicy().Columns != schema.ColumnsAdd:
			return errs.New(errs.Meaning, "unknown-column", "%s_column=: table %q has no column %q",
				c.option, t.Table.Name, c.name).
				WithHint("add it with ALTER TABLE")
		case i < 0:
			def := *t.Table
			def.Columns = append(slices.Clone(def.Columns), schema.Column{Name: c.name, Type: schema.TypeVarchar})
			if t.Table, err = snap.Define(&def, t.Version); err != nil {
				return err
			}
			t.Fields, t.Forms = append(t.Fields, -1), append(t.Forms, convert.Form{})
			t.Changed = true
		}
	}
	return nil
}

// constants holds the values of a conversion's slot columns and defaults, by ordinal.
type constants map[int]schema.Value

func (ld *load) constants(t *infer.Target) (constants, error) {
	values := constants{}
	for _, c := range ld.req.slotColumns() {
		i := t.Table.Column(c.name)
		if i < 0 || t.Fields[i] >= 0 {
			continue
		}
		if _, taken := values[i]; taken {
			return nil, errs.New(errs.Invalid, "bad-parameter", "source_column and period_column are both %q", c.name)
		}

		typ := t.Table.Columns[i].Type
		v, ok := c.parse(typ)
		if !ok {
			return nil, errs.New(errs.Meaning, "bad-"+c.option, "%s %q does not fit column %q (%s)",
				c.option, c.value, c.name, typ)
		}
		values[i] = v
	}
	return values, values.addDefaults(t)
}

// parse converts the value like a cell. A period becomes its first day in a temporal column, and 202501 in a numeric
// one.
func (c slotColumn) parse(typ schema.Type) (schema.Value, bool) {
	text := c.value
	if p, ok := calendar.Parse(text); ok && c.option == "period" {
		if typ.IsTemporal() {
			text = p.First().Format(time.DateOnly)
		} else if typ.IsNumeric() {
			text = strings.ReplaceAll(text, "-", "")
		}
	}

	cell := csvscan.Chunk{
		Data:    []byte(text),
		Fields:  []csvscan.Field{csvscan.NewField(0, len(text), false)},
		Records: []csvscan.Record{{End: uint32(len(text)), Fields: 1}},
	}
	plan := &convert.Plan{
		Width:  1,
		Types:  []schema.Type{typ},
		Fields: []int{0},
		Forms:  []convert.Form{{Handling: convert.Handling{RejectCodes: true}}},
	}
	b := convert.NewConverter(plan, nil, nil).Convert(&cell, nil).Batch
	if b.Len == 0 {
		return schema.Value{}, false
	}
	return b.Cols[0].Value(0), true
}

// fill replaces the slot columns of a converted chunk, which are NULL so far.
func (values constants) fill(r *convert.Result) {
	if r.Batch.Len == 0 {
		return
	}
	for i, v := range values {
		var copier extsort.Copier // produces an encoding that the sort accepts
		column := copier.Batch(&batch.Batch{Len: r.Batch.Len, Cols: []*batch.Vector{batch.NewConst(v, r.Batch.Len)}})
		r.Batch.Cols[i] = column.Cols[0]
		r.Hashes[i], r.Nulls[i] = segment.Hash(column.Cols[0])
	}
}
