package diag

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// Reporter creates errors and collects warnings for one SQL text.
type Reporter struct {
	SQL      string // the text that positions refer to
	warnings *[]sqlparse.Warning
}

// NewReporter returns a Reporter that appends its warnings to *warnings.
func NewReporter(sql string, warnings *[]sqlparse.Warning) *Reporter {
	return &Reporter{SQL: sql, warnings: warnings}
}

// Errorf returns an error at position p. errno is the MySQL error number.
func (r *Reporter) Errorf(
	p sqlparse.Pos, kind errs.Kind, code string, errno int, format string, args ...any,
) *errs.Error {
	return sqlparse.Errorf(r.SQL, p, kind, code, errno, format, args...)
}

// Unsupported returns the error for valid SQL that is not implemented.
func (r *Reporter) Unsupported(p sqlparse.Pos, feature string) error {
	return r.Errorf(p, errs.Meaning, "unsupported-syntax", 1235, "not supported yet: %s", feature).
		WithHint("SELECT supports tables, derived tables, joins, UNION, WHERE, GROUP BY, HAVING, ORDER BY and LIMIT")
}

// mysqlNumbers maps the error codes of lower layers to MySQL error numbers.
var mysqlNumbers = map[string]int{
	"unknown-function": 1305,
	"bad-arguments":    1582,
	"bad-aggregate":    1582,
	"type-mismatch":    1210,
	"bad-literal":      1292,
	"bad-cast":         1292,
}

// Locate fills in the position and MySQL number of err, if it lacks them, and returns it. err may be nil.
func (r *Reporter) Locate(err error, p sqlparse.Pos) error {
	e := errs.As(err)
	if e == nil {
		return err
	}

	if e.SQL == nil {
		e.SQL = sqlparse.Locate(r.SQL, p)
	}
	if e.MySQL == 0 {
		e.MySQL = mysqlNumbers[e.Code]
	}
	return err
}

// Warn records a warning.
func (r *Reporter) Warn(p sqlparse.Pos, code, format string, args ...any) {
	*r.warnings = append(*r.warnings, sqlparse.Warning{Code: code, Message: fmt.Sprintf(format, args...), Pos: p})
}

// WarnOnce records a warning unless one with the same code and text exists at any position.
func (r *Reporter) WarnOnce(p sqlparse.Pos, code, text string) {
	if !slices.ContainsFunc(*r.warnings, func(w sqlparse.Warning) bool { return w.Code == code && w.Message == text }) {
		r.Warn(p, code, "%s", text)
	}
}

// WarnWithFix records a warning that may have a correction, unless its position has one with that code.
func (r *Reporter) WarnWithFix(p sqlparse.Pos, code, text string, fix sqlparse.Fix) {
	if !r.Warned(p, code) {
		*r.warnings = append(*r.warnings, sqlparse.Warning{Code: code, Message: text, Pos: p, Fix: fix})
	}
}

// Warned reports whether there is a warning with the given code at p.
func (r *Reporter) Warned(p sqlparse.Pos, code string) bool {
	return slices.ContainsFunc(*r.warnings, func(w sqlparse.Warning) bool { return w.Code == code && w.Pos == p })
}
