package source

// Truncate shortens s to at most the given number of bytes. It cuts between characters, and marks the cut with "...".
func Truncate(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return string(TrimPartialRune([]byte(s[:most-3]))) + "..."
}
