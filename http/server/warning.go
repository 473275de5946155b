package server

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner"
)

// maxWarningBytes bounds the messages in the header, and those in the trailer. Go's HTTP client refuses trailers of
// more than 4 KiB, and proxies often have that much room for headers.
const maxWarningBytes = 2500

func warningText(w planner.Warning) string {
	text := headerText(w.Code + ": " + w.Message)
	if w.MySQL != 0 {
		text += fmt.Sprintf(" (MySQL %d)", w.MySQL)
	}
	return text
}

// headerText truncates and sanitizes s for use as a header value. Letters beyond ASCII are percent-encoded.
func headerText(s string) string {
	const maxBytes = 1000
	var text strings.Builder
	for _, r := range s {
		letter := string(r)
		switch {
		case unicode.IsControl(r) || r == utf8.RuneError:
			letter = "?"
		case r > unicode.MaxASCII:
			letter = url.PathEscape(letter)
		}
		if text.Len()+len(letter) > maxBytes {
			break
		}
		text.WriteString(letter)
	}
	return text.String()
}

func setWarnings(h http.Header, list []planner.Warning) {
	h.Del(api.WarningHeader)
	for _, w := range list {
		addWarning(h, w)
	}
}

// addWarning adds a header, or extends the one with that code. The body of a JSON answer has all warnings.
func addWarning(h http.Header, w planner.Warning) { addBounded(h, api.WarningHeader, w) }

// addBounded gives only the code of a warning once the messages have reached a size.
func addBounded(h http.Header, name string, w planner.Warning) {
	hasCode := func(text string) bool { return strings.HasPrefix(text, w.Code+": ") }
	size := len(strings.Join(h[name], "")) + len(warningText(w))
	if i := slices.IndexFunc(h[name], hasCode); i >= 0 {
		more := strings.TrimPrefix(warningText(w), w.Code+": ")
		if size <= maxWarningBytes/2 && !strings.Contains(h[name][i], more) { // the rest is for other codes
			h[name][i] += " | " + more
		}
		return
	}
	if slices.ContainsFunc(h[api.WarningHeader], hasCode) { // it has been sent
		return
	}

	if size > maxWarningBytes {
		w.Message = "..."
	}
	h[name] = append(h[name], warningText(w))
}

// warningWriter reports warnings, which can arise at any row. Warnings known before the first write or flush become
// headers; later ones become trailers. Encoders buffer, so a short result has only headers.
type warningWriter struct {
	flushCloser
	header   http.Header
	res      *planner.Result
	started  bool
	inHeader int
}

func (b *warningWriter) start() {
	if !b.started {
		b.started, b.inHeader = true, len(b.res.Warnings)
		setWarnings(b.header, b.res.Warnings)
	}
}

func (b *warningWriter) Write(p []byte) (int, error) {
	b.start()
	return b.flushCloser.Write(p)
}

func (b *warningWriter) Flush() error {
	b.start()
	return b.flushCloser.Flush()
}

func (b *warningWriter) Close() error {
	b.start()
	for _, w := range b.res.Warnings[b.inHeader:] {
		addBounded(b.header, http.TrailerPrefix+api.WarningHeader, w)
	}
	return b.flushCloser.Close()
}
