package infer

import (
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/timefmt"
)

// ColumnForm describes how a column was read, in the syntax of the upload parameters.
type ColumnForm struct {
	Decimal         string `json:"decimal,omitempty"`
	Thousands       string `json:"thousands,omitempty"`
	DateFormat      string `json:"date_format,omitempty"`
	TimestampFormat string `json:"timestamp_format,omitempty"`

	convert.Handling
}

// DescribeForm converts a form to its JSON representation. It returns nil if the file-wide rules applied.
func DescribeForm(f convert.Form) *ColumnForm {
	if f.IsZero() {
		return nil
	}

	out := &ColumnForm{Handling: f.Handling}
	if f.Point != 0 {
		out.Decimal = string(rune(f.Point))
	}
	if f.Thousands != 0 {
		out.Thousands = string(rune(f.Thousands))
	}
	if f.Date != nil {
		out.DateFormat = f.Date.String()
	}

	if f.Stamp != nil {
		out.TimestampFormat = f.Stamp.String()
	}
	return out
}

// Parse is the inverse of DescribeForm. c may be nil.
func (c *ColumnForm) Parse() (f convert.Form, err error) {
	if c == nil {
		return f, nil
	}
	f.Handling = c.Handling
	if c.Decimal != "" {
		f.Point = c.Decimal[0]
	}
	if c.Thousands != "" {
		f.Thousands = c.Thousands[0]
	}
	if c.DateFormat != "" {
		if f.Date, err = timefmt.Compile(c.DateFormat); err != nil {
			return f, err
		}
	}

	if c.TimestampFormat != "" {
		f.Stamp, err = timefmt.Compile(c.TimestampFormat)
	}
	return f, err
}
