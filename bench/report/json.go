package report

import (
	"encoding/json"
	"io"
)

// WriteJSON writes result as indented JSON without HTML escaping.
func WriteJSON(w io.Writer, result any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(result)
}
