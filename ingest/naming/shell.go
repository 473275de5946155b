package naming

import (
	"regexp"
	"strings"
)

var shellSafe = regexp.MustCompile(`^[\w.,:=/%+-]+$`)

// ShellQuote makes a name one word of a command that a message proposes.
func ShellQuote(s string) string {
	if shellSafe.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
