package report

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest"
)

// Wanted reports whether a request asks for text. Libraries that accept both text and JSON get JSON.
func Wanted(r *http.Request) bool {
	accept := strings.ToLower(r.Header.Get("Accept"))
	acceptsOnlyText := strings.Contains(accept, "text/plain") && !strings.Contains(accept, "json")
	return acceptsOnlyText || r.URL.Query().Get("format") == "table"
}

// Write sends a report as the response.
func Write(w http.ResponseWriter, status int, text string) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, err := fmt.Fprint(w, text)
	return err
}

// Refusal describes why a request failed and what to do.
func Refusal(p *api.Problem) string {
	var steps []string
	if len(p.Suggestions) > 0 {
		steps = append(steps, "did you mean "+strings.Join(p.Suggestions, ", ")+"?")
	}
	if p.Hint != "" {
		steps = append(steps, p.Hint)
	}
	if p.Docs != "" {
		steps = append(steps, "see "+p.Docs+" on this server")
	}

	text := fmt.Sprintf("failed: %s (%d)\n", p.Code, p.Status) +
		section("Why", strings.Split(strings.TrimSpace(p.Detail), "\n")) +
		section("What to do", steps)
	if p.FormResult != nil {
		text += "\n" + Form(p.FormResult)
	}
	return text
}

// Form describes the outcome of each file of a form.
func Form(form *api.FormResult) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%d loaded, ", form.Loaded)
	if form.Held > 0 {
		fmt.Fprintf(&out, "%d held, ", form.Held)
	}
	fmt.Fprintf(&out, "%d already there, %d failed\n", form.Duplicates, form.Failed)
	for _, file := range form.Files {
		fmt.Fprintf(&out, "\n%s: ", printable(file.Name))

		var receipt ingest.Receipt
		if file.Problem != nil {
			out.WriteString(Refusal(file.Problem))
		} else if json.Unmarshal(file.Receipt, &receipt) == nil {
			out.WriteString(Receipt(&receipt))
		} else {
			out.WriteString("left out\n")
		}
	}
	out.WriteString(section("Not read", form.NotRead))
	return out.String()
}
