package measure

// SortKey returns the sort key that suits a table of results, given its columns for the test and the time. The latter
// may be empty. Nearly every question names a test. Within a test, the time lets a range of dates skip pages, and keeps
// ascending numbers and times small. The patient has no place in it: a reader of pseudonyms would learn their order.
func SortKey(test, time string) []string {
	if time == "" || time == test {
		return []string{test}
	}
	return []string{test, time}
}
