package expr

import (
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// The functions that compare people; see package subject. None fails or warns for any row.
const (
	CanonicalIdentifier = "canonical identifier"
	PlainNumber         = "plain number"
	SubjectKey          = "subject key" // of an identifier, and perhaps a source; NULL if it names nobody
	IsListed            = "is listed"   // of an identifier, a source and a subject.Set, which Format omits
	InCohort            = "in cohort"   // likewise with a subject.Cohort; false if an operand is NULL
)

func subjectFunctions() []*function {
	define := func(name, doc string, nulls NullRule, result schema.Type, least, most int, row rowBuilder) *function {
		return &function{
			Function: Function{name, "hash", []string{"SUBJECT"}, doc, nulls, Immutable},
			min:      least, max: most, bind: signature(result, "t"), row: row,
		}
	}
	text := schema.TypeVarchar
	return []*function{
		define(CanonicalIdentifier, "An identifier without its padding.", NullStrict, text, 1, 1,
			stateless(canonicalIdentifier)),
		define(PlainNumber, "An identifier as a numeric column keeps it.", NullStrict, text, 1, 1,
			stateless(plainIdentifier)),
		define(SubjectKey, "The key of a person.", NullCustom, text, 1, 2, stateless(subjectKey)),
		define(IsListed, "Whether a person may be in a set.", NullCustom, schema.TypeBoolean, 3, 3,
			stateless(isListed)),
		define(InCohort, "Whether a person is in a cohort.", NullCustom, schema.TypeBoolean, 3, 3, stateless(inCohort)),
	}
}

func canonicalIdentifier(r *row) error {
	r.setBytes(subject.Canonical(r.text(0)))
	return nil
}

func plainIdentifier(r *row) error {
	r.setBytes(subject.PlainNumber(subject.Canonical(r.text(0))))
	return nil
}

func subjectKey(r *row) error {
	switch identifier := subject.Canonical(r.textOrEmpty(0)); {
	case len(identifier) == 0:
	case len(r.in) == 1:
		r.setBytes(identifier)
	default:
		r.extend(func(dst []byte) []byte { return subject.AppendKey(dst, r.textOrEmpty(1), identifier) })
	}
	return nil
}

// isListed is true for everybody if the set is NULL, so that a plan whose set was never filled in shows nobody.
func isListed(r *row) error {
	r.setBool(r.null(2) || subject.Set(r.text(2)).Has(r.textOrEmpty(1), subject.Canonical(r.textOrEmpty(0))))
	return nil
}

func inCohort(r *row) error {
	r.setBool(!r.null(0) && !r.null(1) && subject.Cohort(r.textOrEmpty(2)).Has(r.text(1), subject.Canonical(r.text(0))))
	return nil
}

func (r *row) textOrEmpty(n int) []byte {
	if r.null(n) {
		return nil
	}
	return r.text(n)
}
