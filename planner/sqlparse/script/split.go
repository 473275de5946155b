package script

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// Split splits a script at semicolons outside strings, quoted names and comments, like the MySQL client. It
// drops the semicolons, and statements that contain only whitespace and comments.
//
// dialect is that of the first statement. The script may change it, and with that what a backslash means.
func Split(script, dialect string) []string {
	out, _ := split(script, dialect)
	return out
}

// IsComplete reports whether the last token of text is a semicolon.
func IsComplete(text, dialect string) bool {
	_, complete := split(text, dialect)
	return complete
}

var setsDialect = regexp.MustCompile(
	`(?i)(?:^|\n|\*/)\s*set\s+(?:session\s+|@@(?:session\.)?)?(?:assay_)?dialect\s*=\s*'?(\w+)'?\s*$`)

// dialectAfter returns the dialect of the statements that follow one.
func dialectAfter(statement, dialect string) string {
	if match := setsDialect.FindStringSubmatch(statement[max(0, len(statement)-100):]); match != nil {
		return match[1]
	}
	return dialect
}

func split(script, dialect string) (out []string, complete bool) {
	directed := false // the statement names Athena's dialect itself
	start, content := 0, false
	for i := 0; i < len(script); {
		n := tokenEnd(script, i, !directed && !strings.EqualFold(dialect, "athena"))
		switch {
		case script[i] == ';':
			if content {
				out = append(out, strings.TrimSpace(script[start:i]))
			}
			dialect, directed = dialectAfter(script[start:i], dialect), false
			start, content = i+1, false
		case !isBlank(script[i:n]) && !commentAt(script, i), strings.HasPrefix(script[i:], "/*!"):
			content, directed = true, directed || script[i:n] == "/*!999990 dialect=athena */"
		}
		i = n
	}

	if content {
		out = append(out, strings.TrimSpace(script[start:]))
	}
	return out, start > 0 && !content
}

// isBlank includes no-break spaces, which come with text that is pasted from a document.
func isBlank(token string) bool { return strings.TrimSpace(token) == "" }

func isSpace(c byte) bool {
	return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f' || c == '\v'
}

// maxLookahead keeps a long line of minus signs from taking quadratic time.
const maxLookahead = 4 << 10

// commentAt reports whether a comment (#, /* or --) starts at i. Without a following space, -- may be two minus signs,
// which the server decides; it then hides a semicolon only at the start of a line.
func commentAt(s string, i int) bool {
	rest, dashes := strings.CutPrefix(s[i:], "--")
	if !dashes {
		return rest[0] == '#' || strings.HasPrefix(rest, "/*")
	}

	line, _, _ := strings.Cut(rest[:min(len(rest), maxLookahead)], "\n")
	before := strings.TrimRight(s[:i], " \t")
	return !strings.Contains(line, ";") || isSpace(line[0]) || before == "" || strings.HasSuffix(before, "\n")
}

// tokenEnd returns the end of the string, quoted name, comment or single character at i.
func tokenEnd(s string, i int, escapes bool) int {
	switch c := s[i]; {
	case strings.HasPrefix(s[i:], "/*"):
		if end := strings.Index(s[i+2:], "*/"); end >= 0 {
			return i + 2 + end + 2
		}
		return len(s)
	case commentAt(s, i):
		if end := strings.IndexByte(s[i:], '\n'); end >= 0 {
			return i + end
		}
		return len(s)
	case c == '\'' || c == '"' || c == '`':
		return quoteEnd(s, i, escapes)
	}
	_, size := utf8.DecodeRuneInString(s[i:])
	return i + size
}

func quoteEnd(s string, i int, escapes bool) int {
	quote := s[i]
	for i++; i < len(s); i++ {
		switch {
		case escapes && s[i] == '\\' && quote != '`':
			i++
		case s[i] == quote:
			return i + 1
		}
	}
	return len(s)
}
