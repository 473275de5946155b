package measure

import (
	"regexp"

	"github.com/assaydb/assay/storage/schema"
)

var (
	personalDate = regexp.MustCompile(`(?i)birth|born|dob|death|died|(^|[^r])geb|naiss|nacim`)

	// A bare "name" may be the patient's, and must never become the label of a test.
	testName = regexp.MustCompile(`(?i)^((lab_?)?(test|analy[a-z]+|loinc|code|parameter|assay|item|component|exam)` +
		`[ _.-]?(name|description|desc|label|text|display|bezeichnung)|analyte?|test|description|label|bezeichnung)$`)
)

// IsPersonalDate reports whether a column is named like a day of birth or death.
func IsPersonalDate(column string) bool { return personalDate.MatchString(column) }

// LikelyName returns the column that spells out the tests: the declared one, or else one that is named so.
func LikelyName(c Columns, columns []schema.Column) string {
	for _, column := range columns {
		if c.Name == "" && column.Name != c.Test && column.Type.IsText() && testName.MatchString(column.Name) {
			return column.Name
		}
	}
	return c.Name
}
