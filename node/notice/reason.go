package notice

import (
	"io"
	"net/url"
	"regexp"
	"strings"
	"unicode"
)

// A receiver's reason for a refusal goes to logs and to a run's history, so it loses what it repeats of the request.

const maxReasonBytes = 250

var (
	markup      = regexp.MustCompile(`<[^>]*>`)
	mailAddress = regexp.MustCompile(`[^\s<>,]+@[^\s<>,]+`)
	urlPart     = regexp.MustCompile(`[\w-]{6,}`)
)

func webhookReason(to *url.URL, body io.Reader) string {
	raw, _ := io.ReadAll(io.LimitReader(body, 64<<10)) // the status alone will do
	text := markup.ReplaceAllString(string(raw), " ")
	if len(to.Path) > 1 {
		text = strings.NewReplacer(to.RequestURI(), "/***", to.Path, "/***").Replace(text)
	}
	query, _ := url.QueryUnescape(to.RawQuery) // the escaped form is searched too
	for _, secret := range urlPart.FindAllString(to.RequestURI()+" "+to.Path+" "+query, -1) {
		text = strings.ReplaceAll(text, secret, "***")
	}
	return oneLine(text)
}

// mailReason has no address, because whoever may read a run need not be allowed to see contacts.
func mailReason(err error) string {
	text, _, _ := strings.Cut(err.Error(), ", affected ")
	return oneLine(mailAddress.ReplaceAllString(text, "***"))
}

func oneLine(text string) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
	return strings.ToValidUTF8(text[:min(len(text), maxReasonBytes)], "")
}
