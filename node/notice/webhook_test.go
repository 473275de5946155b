package notice_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/notice"
)

func TestWebhooksFitChatServices(t *testing.T) {
	type message struct {
		Type, Text  string
		Attachments []struct{ Content struct{ Type string } }
	}
	received := make(chan message, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m message
		if json.NewDecoder(r.Body).Decode(&m) != nil || strings.HasPrefix(r.URL.Path, "/gone") {
			http.Error(w, "<p>channel_is_archived\n"+r.RequestURI+" "+r.FormValue("sig"), http.StatusGone)
			return
		}
		received <- m
	}))
	defer server.Close()

	key := t.TempDir() + "/key"
	if err := os.WriteFile(key, []byte(strings.Repeat("a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	sender, err := notice.NewSender(notice.Config{WebhookURLs: []string{server.URL + "/"}, WebhookSecretFile: key})
	if err != nil {
		t.Fatal(err)
	}

	if sender.Check(server.URL+"/***5d41402a") == nil {
		t.Error("a concealed URL is accepted")
	}

	const flow = "/workflows/1/triggers/manual/paths/invoke?sp=%2Ftriggers&sig=x"
	n := notice.Notice{Type: "event", Subject: "rows", Text: "<!channel> & rows\n"}
	for path, want := range map[string]string{
		"/services/T/B/x": "event", flow: "event AdaptiveCard", flow + "#teams": "message AdaptiveCard",
	} {
		if err := sender.Send(t.Context(), server.URL+path, n); err != nil {
			t.Fatal(err)
		}
		m := <-received
		for _, a := range m.Attachments {
			m.Type += " " + a.Content.Type
		}
		if m.Type != want || m.Text != "&lt;!channel&gt; &amp; rows" {
			t.Errorf("%s: %+v", path, m)
		}
	}

	err = sender.Send(t.Context(), server.URL+"/gone/k?sig=s3cr3t-value", n)
	if err == nil || !strings.HasSuffix(err.Error(), "status 410: channel_is_archived /*** ***") {
		t.Error(err)
	}
}
