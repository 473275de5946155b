package distribute

import (
	"encoding/json"
	"math"
	"os"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// result is the outcome of a run: its totals, rejects and segments.
type result struct {
	Records  int64               `json:"records"` // records scanned; Span is their length in bytes
	Span     int64               `json:"span"`
	Rows     int64               `json:"rows"`
	Excluded int64               `json:"excluded,omitempty"`
	Hashes   []schema.ColumnHash `json:"hashes"` // per column
	Nulls    []int64             `json:"nulls"`
	Codes    [][]string          `json:"codes"` // see sink.Profile
	Rejects  reject.Summary      `json:"rejects"`
	Written  []wireSegment       `json:"written"`
	Evidence infer.Partial       `json:"heard,omitzero"`
	Dates    []slots.DateCount   `json:"dates,omitempty"`
	Tests    drift.Partial       `json:"tests,omitzero"`
	Roles    *check.RolesPartial `json:"roles,omitempty"`

	written []storage.Written
	files   []*storage.ReceivedSegment
	rejects *os.File // nil if nothing was rejected
	discard func(...*storage.ReceivedSegment) error
}

// wireSegment is the JSON form of storage.Written.
type wireSegment struct {
	Partition []wireValue `json:"partition"`
	Stats     []byte      `json:"stats"`
}

// wireValue is a lossless JSON form of schema.Value.
type wireValue struct {
	Type  schema.Type    `json:"type"`
	Null  bool           `json:"null,omitempty"`
	Int   int64          `json:"int,omitempty"`
	Wide  decimal.Int128 `json:"wide,omitzero"`
	Float uint64         `json:"float,omitempty"` // IEEE 754 bits
	Text  []byte         `json:"text,omitempty"`
}

func newResult(t *task, draft *storage.Draft) *result {
	res := &result{
		Records: t.reader.Counts.Records, Span: t.reader.Counts.RecordBytes,
		Rows: t.totals.Rows, Hashes: t.totals.Hashes, Nulls: t.totals.Nulls, Codes: t.totals.Profile.Values(),
		Rejects: t.rejects.Summary, Evidence: t.collector.Partial(), Dates: t.totals.Dates.Counts,
		Tests: t.totals.Tests.Partial(), Excluded: t.totals.Excluded, Roles: t.roles.Partial(),
	}
	for _, one := range draft.Written() {
		out := wireSegment{Stats: one.Stats, Partition: []wireValue{}}
		for _, v := range one.Partition {
			out.Partition = append(out.Partition, wireValue{
				v.Type, v.Null, v.I, v.W, math.Float64bits(v.F), []byte(v.S),
			})
		}
		res.Written = append(res.Written, out)
	}
	return res
}

func decodeResult(b []byte, width int) (*result, error) {
	res := &result{}
	if err := json.Unmarshal(b, res); err != nil {
		return nil, errs.New(errs.Corrupt, "bad-part", "malformed conversion result: %w", err)
	}

	for field := range res.Evidence.Fields {
		if field >= width || !res.Evidence.Fields[field].Valid() {
			return nil, errs.New(errs.Corrupt, "bad-part", "the result has malformed evidence for field %d of %d",
				field, width)
		}
	}

	for _, one := range res.Written {
		in := storage.Written{Stats: one.Stats}
		for _, v := range one.Partition {
			in.Partition = append(in.Partition, schema.Value{
				Type: v.Type,
				Null: v.Null,
				I:    v.Int,
				W:    v.Wide,
				F:    math.Float64frombits(v.Float),
				S:    string(v.Text),
			})
		}
		res.written = append(res.written, in)
	}
	res.Written = nil
	return res, nil
}

// check verifies that every record of the run became a row or a reject.
func (res *result) check(r *run, columns int) error {
	switch {
	case res.Records != r.records || res.Span != r.span || res.Records != res.Rows+res.Excluded+res.Rejects.Count:
		return errs.New(errs.Corrupt, "not-conserved",
			"node %s was given %d records of %d bytes; it reports %d of %d bytes, %d accepted and %d rejected",
			r.node, r.records, r.span, res.Records, res.Span, res.Rows, res.Rejects.Count)
	case len(res.Hashes) != columns || len(res.Nulls) != columns || len(res.Codes) != columns,
		(res.Rejects.Count > 0) != (res.rejects != nil),
		len(res.Rejects.First) == 0 && res.rejects != nil:
		return errs.New(errs.Corrupt, "bad-part", "the result from node %s is incomplete", r.node)
	}
	return nil
}

// remove deletes the result's rejects file.
func (res *result) remove() {
	if res == nil || res.rejects == nil {
		return
	}
	res.rejects.Close()
	os.Remove(res.rejects.Name())
	res.rejects = nil
}

// drop deletes the result's segments and rejects.
func (res *result) drop() error {
	if res == nil {
		return nil
	}
	err := res.discard(res.files...)
	res.files = nil
	res.remove()
	return err
}
