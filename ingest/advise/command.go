package advise

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/naming"
)

// Command returns the command line that loads a file with the given upload parameters.
func Command(file, table string, params map[string]string) string {
	words := []string{"assay load", naming.ShellQuote(cmp.Or(file, "FILE")), "--table", naming.ShellQuote(table)}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		switch value := params[name]; name {
		case "filename", "dry_run":
		case "source", "period":
			words = append(words, "--"+name, naming.ShellQuote(value))
		default:
			words = append(words, "--set", naming.ShellQuote(name+"="+value))
		}
	}
	return strings.Join(words, " ")
}

// Query returns the same parameters as a URL query.
func Query(params map[string]string) string {
	query := url.Values{}
	for name, value := range params {
		if name != "filename" && name != "dry_run" {
			query.Set(name, value)
		}
	}
	return query.Encode()
}
