package infer

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// Reading is one answer to a question about a file.
type Reading struct {
	Option, Value string // the load parameter that gives it
	Effect        string
}

// Ask returns the refusal of a file that can be read in several ways. The console makes a button of each line.
func Ask(question string, readings ...Reading) *errs.Error {
	var lines, options []string
	for _, r := range readings {
		lines = append(lines, fmt.Sprintf("\n  %s=%s -> %s", r.Option, r.Value, r.Effect))
		options = append(options, r.Option+"="+r.Value)
	}
	return errs.New(errs.Meaning, errcode.AmbiguousFile, "%s; nothing was loaded%s", question, strings.Join(lines, "")).
		WithHint("send the file again with %s", strings.Join(options, " or "))
}

// Question is a convert.Question about a column.
type Question struct {
	*convert.Question
	Column string
	New    bool // the column has no type yet
}

// Refusal asks the question. Its options repeat the answers that the sender has given for other columns.
func (q Question) Refusal(declared *dialect.Options) *errs.Error {
	extend := func(list, value string) string { return strings.TrimPrefix(list+"|"+q.Column+":"+value, "|") }
	canBeNamed := !strings.ContainsAny(q.Column, ":|")

	var readings []Reading
	for _, a := range q.Answers {
		r := Reading{"decimal", string(a.Form.Point), fmt.Sprintf("%q is %s", q.Cell, cmp.Or(a.Value, "rejected"))}
		if a.Form.Point != 0 && strings.Contains(a.Value, ".") { // to some readers, 7.351 says thousands
			r.Effect += ", a fraction"
		}
		switch {
		case a.Form.Date != nil && canBeNamed:
			r.Option, r.Value = "date_formats", extend(declared.DateFormats, a.Form.Date.String())
		case a.Form.Date != nil:
			r.Option, r.Value = "date_format", a.Form.Date.String()
		case q.Mixed && canBeNamed:
			r.Option, r.Value = "decimals", extend(declared.Decimals, r.Value)
		}
		readings = append(readings, r)
	}
	return Ask(fmt.Sprintf("column %q %s; see line %d", q.Column, q.Why, q.Line), readings...)
}

// UnconfirmedMark is a convert.UnconfirmedMark in a column.
type UnconfirmedMark struct {
	*convert.UnconfirmedMark
	Column string
}

// Refusal asks whether the mark separates thousands.
func (u UnconfirmedMark) Refusal(declared *dialect.Options) *errs.Error {
	reading := func(option, effect string) Reading {
		name, value, _ := strings.Cut(option, "=")
		if name == "decimals" {
			value = strings.TrimPrefix(declared.Decimals+"|"+value, "|")
		}
		return Reading{name, value, fmt.Sprintf(`"1%c234" is %s`, u.Mark, effect)}
	}
	fraction := "a fraction"
	if u.Rejects {
		fraction += ", to be corrected"
	}
	return Ask(fmt.Sprintf("column %q has cells like 1%c234, which may be thousands or fractions; see line %d",
		u.Column, u.Mark, u.Line), reading(u.Confirm, "1234"), reading(u.Deny, fraction))
}
