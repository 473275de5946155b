package check

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
)

// Every file brings new patients, samples and orders. A warning about them would teach senders to ignore warnings, and
// would quote the numbers. So the checks of codes and ranges skip the columns that behave like identifiers.

// minRepeats is how often the values of a column must occur, on average, before a new one is a surprise.
const minRepeats = 3

// manyCodes is the number of different values from which a column may be a list of people.
const manyCodes = 20

var (
	// identifierName matches patient, PatientID, pat_nr, sample_no, mrn and the like, but not patient_class.
	identifierName = regexp.MustCompile(`(?i)^(id|mrn|seqn|pid|(pat|patient|person|subject|sample|specimen|order|` +
		`accession|encounter|visit|case|fall|admission|hadm|stay|result|measurement|observation|row)` +
		`[ _.-]*(id|no|nr|num|number|nummer|key|ref|name|pseudonym)?)$`)
	uuid = regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){4}[[:xdigit:]]{8}$`)
	// keyName matches visit_occurrence_id, providerId and USUBJID, but not lipid.
	keyName = regexp.MustCompile(`(?i:[ _.-]id|subjid)$|[a-z]I[dD]$`)
	// resultName matches the columns whose words are results or remarks.
	resultName = regexp.MustCompile(`(?i)^(result|value|wert|ergebnis|befund|comment|note)s?$|(or|st)resc?$`)
	// bareName matches the identifier names that can also head a kind, such as the specimen "serum", or a result.
	bareName = regexp.MustCompile(`(?i)^(sample|specimen|order|encounter|visit|case|admission|result|measurement|` +
		`observation)$`)
)

func namesIdentifier(column string) bool {
	return identifierName.MatchString(column) && !bareName.MatchString(column)
}

func namesUnit(column string) bool {
	column = strings.ToLower(column)
	return strings.Contains(column, "unit") || strings.Contains(column, "einheit")
}

// holdsIdentifiers reports whether new values are the rule in a text column, as far as the earlier periods tell.
func (c *comparer) holdsIdentifiers(old, col *receipt.Column) bool {
	if old.Name == c.measure.Test {
		return false
	}
	distinct := old.Codes.Len()
	isKey := keyName.MatchString(old.Name) && !namesUnit(old.Name) && !strings.Contains(old.Name, "test")
	if isKey || resultName.MatchString(old.Name) {
		return true
	}
	if namesIdentifier(old.Name) || c.before.Accepted-old.Nulls < int64(minRepeats*distinct) {
		return true
	}

	// Patients come and go a few at a time. A change of code system would replace most values.
	came := col.Codes.CountMissingFrom(old.Codes)
	went := old.Codes.CountMissingFrom(col.Codes)
	if distinct >= manyCodes && min(came, went) > 1 && 2*went <= distinct && !namesUnit(col.Name) {
		return true
	}

	// If a third of the values were new last time too, they come and go.
	for r := range c.older {
		if codes := codesOf(r.Columns, old.Name); len(codes) > 0 {
			return 3*old.Codes.CountMissingFrom(codes) >= distinct
		}
	}
	return false
}

// codesOf returns the codes of the column with a name, if it has any.
func codesOf(columns []receipt.Column, name string) (codes sink.CodeSet) {
	for _, col := range columns {
		if col.Name == name {
			return col.Codes
		}
	}
	return codes
}

// isRunningNumber reports whether an integer column looks like a counter: its range has moved up, and is about as wide
// as it was. Another unit would have stretched the range.
func (c *comparer) isRunningNumber(old, col *receipt.Column) bool {
	if !col.Type.IsInteger() || col.Name == c.measure.Value {
		return false
	}
	lo, hi, _ := bounds(old)
	from, to, _ := bounds(col)
	return namesIdentifier(col.Name) || keyName.MatchString(col.Name) || from > hi && to-from < 2*(hi-lo)
}
