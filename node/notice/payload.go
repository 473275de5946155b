package notice

import (
	"net/url"
	"strings"
)

// teamsFragment ends a URL whose receiver wants the message of Microsoft Teams. A fragment is never sent.
const teamsFragment = "teams"

// payload returns the body of a webhook: the event of Standard Webhooks, with the members that chat services show.
func payload(to *url.URL, n Notice) map[string]any {
	// In Slack, <!channel> calls everybody and <URL|text> disguises a link.
	text := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(strings.TrimSpace(n.Text))
	body := map[string]any{"type": n.Type, "timestamp": n.Time.UTC(), "data": n.Data, "text": text}

	// Every flow of Power Automate has such a URL. One that does not post to Teams may rely on the event's type.
	if to.Fragment == teamsFragment || strings.Contains(to.Path, "/triggers/manual/paths/invoke") {
		body["attachments"] = []any{map[string]any{
			"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": nil, "content": adaptiveCard(n),
		}}
	}
	if to.Fragment == teamsFragment {
		body["type"] = "message"
	}
	return body
}

// adaptiveCard uses a TextRun, because a TextBlock would read names as Markdown.
func adaptiveCard(n Notice) map[string]any {
	card := map[string]any{
		"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2",
		"body": []any{map[string]any{
			"type": "RichTextBlock", "inlines": []any{map[string]any{"type": "TextRun", "text": n.Subject}},
		}},
	}
	if link := n.Data["link"]; strings.HasPrefix(link, "http") {
		card["actions"] = []any{map[string]any{"type": "Action.OpenUrl", "title": "Open in Assay", "url": link}}
	}
	return card
}
