package sqlparse

import (
	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// This file exports the lexer's positions and diagnostics, which later planning steps use for their own errors.

// Pos is a byte range in the statement's text. Length 0 means that the position is unknown.
type Pos = lex.Pos

// OwnVersion is the version number of conditional comments that only Assay runs.
const OwnVersion = lex.OwnVersion

// Options selects between the readings of ambiguous syntax.
type Options = lex.Options

// Warning reports legal syntax that is probably a mistake.
type Warning = lex.Warning

// Fix is a replacement for a part of a statement.
type Fix = lex.Fix

// Locate converts p to a line and column, or returns nil if p is unknown.
func Locate(text string, p Pos) *errs.SQLPos { return lex.Locate(text, p) }

// Errorf returns a classified error that points into text. errno is the MySQL error number.
func Errorf(text string, p Pos, kind errs.Kind, code string, errno int, format string, args ...any) *errs.Error {
	return lex.Errorf(text, p, kind, code, errno, format, args...)
}

// Nearest returns the names that are likely corrections for a misspelled name, best first.
func Nearest(name string, names []string) []string { return lex.Nearest(name, names) }
