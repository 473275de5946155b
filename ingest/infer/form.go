package infer

import (
	"fmt"

	"github.com/assaydb/assay/ingest/convert"
)

// ColumnForm describes how a column was read, in the syntax of the upload parameters.
type ColumnForm struct {
	Decimal         string `json:"decimal,omitempty"`
	Thousands       string `json:"thousands,omitempty"`
	DateFormat      string `json:"date_format,omitempty"`
	TimestampFormat string `json:"timestamp_format,omitempty"`
}

// DescribeForm converts a form to its JSON representation. It returns nil if the file-wide rules applied.
func DescribeForm(f convert.Form) *ColumnForm {
	if f.IsZero() {
		return nil
	}

	out := &ColumnForm{}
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
	if c.Decimal != "" {
		f.Point = c.Decimal[0]
	}
	if c.Thousands != "" {
		f.Thousands = c.Thousands[0]
	}
	if c.DateFormat != "" {
		if f.Date, err = convert.ParsePattern(c.DateFormat); err != nil {
			return f, err
		}
	}

	if c.TimestampFormat != "" {
		f.Stamp, err = convert.ParsePattern(c.TimestampFormat)
	}
	return f, err
}

// FormText renders a form as upload parameters.
func FormText(f convert.Form) string {
	switch {
	case f.Date != nil:
		return "date_format=" + f.Date.String()
	case f.Stamp != nil:
		return "timestamp_format=" + f.Stamp.String()
	case f.Thousands != 0:
		return fmt.Sprintf("decimal=%c and thousands=%c", f.Point, f.Thousands)
	case f.Point != 0:
		return fmt.Sprintf("decimal=%c", f.Point)
	}
	return ""
}
