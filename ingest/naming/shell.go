package naming

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

var shellSafe = regexp.MustCompile(`^[\w.,:=/%+-]+$`)

// ShellQuote makes a name one word of a command that a message proposes.
func ShellQuote(s string) string {
	if shellSafe.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// QuoteTable returns a table's name for a statement that a message proposes.
func QuoteTable(t *schema.Table) string {
	if t.Database == "" {
		return "`" + t.Name + "`"
	}
	return "`" + t.Database + "`.`" + t.LocalName() + "`"
}
