package sqlparse

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// Redaction works on the text, not on tokens: the statements that most need it are those that do not parse.
var (
	dataStatement = regexp.MustCompile(
		`(?i)^(select|with|insert|update|delete|explain|show|summarize|(create|alter)\s+(or\s+replace\s+)?` +
			`((temp(orary)?\s+)?table|view|sql\s+security))\b`)
	// Spaces, parentheses and comments.
	preamble     = regexp.MustCompile(`^([\s(]|(--|#).*|/\*[^!](?s:.*?)\*/|/\*!999990 dialect=\w+ \*/)*`)
	beforeSecret = regexp.MustCompile(
		`(?i)\b((create|alter)\s+user|identified\s+(by|with|as)|password|set\s+pass\w*)\b`)
)

// Redact cuts SQL text off where a password may follow. Text must pass through it before it is stored or shown.
func Redact(text string) string {
	if at := secretOffset(text); at >= 0 {
		return text[:at] + " ..."
	}
	return text
}

// secretOffset returns the offset from which text may contain a password, or -1.
func secretOffset(text string) int {
	from, head := 0, text[len(preamble.FindString(text)):]
	if dataStatement.MatchString(head[:min(len(head), 64)]) {
		if from = strings.IndexByte(text, ';'); from < 0 {
			return -1
		}
	}
	if match := beforeSecret.FindStringIndex(text[from:]); match != nil {
		return from + match[1]
	}
	return -1
}

// RedactError removes from an error about text whatever may quote a password.
func RedactError(err error, text string) error {
	e := errs.As(err)
	if e == nil || e.SQL == nil {
		return err
	}
	at := secretOffset(text)
	if at < 0 {
		return err
	}

	out, pos := *e, *e.SQL
	out.SQL, pos.Excerpt = &pos, ""
	if pos.Offset+pos.Length > at {
		pos.Length = 1
		if e.Code == errcode.SyntaxError && strings.Contains(e.Detail, `"`) {
			out.Detail, out.Hint, out.Suggestions, out.Cause = "syntax error", "", nil, nil
		}
	}
	return &out
}

// HasPassword reports whether a statement spells out a password.
func HasPassword(stmt Statement) bool {
	spelled := func(s *Secret) bool { return s != nil && s.Param == "" }
	switch n := stmt.(type) {
	case *SetPassword:
		return spelled(n.Password) || spelled(n.Old)
	case *PutUser:
		for _, a := range n.Accounts {
			if spelled(a.Password) {
				return true
			}
		}
	}
	return false
}
