package server

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner"
)

// maxTrailerWarningBytes bounds the warnings in a trailer: Go's HTTP client refuses trailers of more than 4 KiB.
const maxTrailerWarningBytes = 3000

func warningText(w planner.Warning) string {
	text := headerText(w.Code + ": " + w.Message)
	if w.MySQL != 0 {
		text += fmt.Sprintf(" (MySQL %d)", w.MySQL)
	}
	return text
}

// headerText truncates and sanitizes s for use as a header value.
func headerText(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, s[:min(len(s), 1000)])
}

func setWarnings(h http.Header, list []planner.Warning) {
	h.Del(api.WarningHeader)
	for _, w := range list {
		h.Add(api.WarningHeader, warningText(w))
	}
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
	size := 0
	for _, w := range b.res.Warnings[b.inHeader:] {
		text := warningText(w)
		if size += len(text); size > maxTrailerWarningBytes {
			break
		}
		b.header.Add(http.TrailerPrefix+api.WarningHeader, text)
	}
	return b.flushCloser.Close()
}
