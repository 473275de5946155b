package node_test

import (
	"errors"
	"io"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
)

const signingSecret = "whsec_dHdlbnR5LWZvdXIgYnl0ZXMgb2YgdGVzdHM="

// receiver takes webhooks or mail, after it has turned some away.
type receiver struct {
	mu       sync.Mutex
	refusals int
	ids      []string
	body     string
	logins   atomic.Int32
}

func (r *receiver) accept(id string, body []byte) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ids, r.body = append(r.ids, id), string(body)
	return len(r.ids) > r.refusals
}

func (r *receiver) expect(t *testing.T, id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.ids, slices.Repeat([]string{id}, r.refusals+1)) || strings.Contains(r.body, "P9") ||
		!strings.Contains(r.body, "https://assay.test/#/schedules?name=negative") {
		t.Errorf("got %v: %s", r.ids, r.body)
	}
}

func (r *receiver) serveWebhooks(t *testing.T) string {
	verifier, err := webhooks.NewWebhook(signingSecret)
	site{TB: t}.must(err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body)
		if err := verifier.Verify(body, req.Header); err != nil || req.URL.Path != "/hooks/lab" {
			t.Errorf("%s: %v", req.URL, err)
		}
		if !r.accept(req.Header.Get("Webhook-Id"), body) {
			http.Redirect(w, req, "/elsewhere", http.StatusTemporaryRedirect)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func (r *receiver) serveMail(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	site{TB: t}.must(err)
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) {
		return &mailSession{receiver: r}, nil
	}))
	server.AllowInsecureAuth = true
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })
	return l.Addr().String()
}

type mailSession struct {
	*receiver
	login, to string
}

func (*mailSession) Reset()                               {}
func (*mailSession) Logout() error                        { return nil }
func (*mailSession) Mail(string, *smtp.MailOptions) error { return nil }
func (*mailSession) AuthMechanisms() []string             { return []string{sasl.Plain} }

func (s *mailSession) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		s.login = user + ":" + password
		if s.logins.Add(1); user != "assay" {
			return &smtp.SMTPError{Code: 535, Message: "basic authentication is disabled"}
		}
		return nil
	}), nil
}

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = to
	return nil
}

func (s *mailSession) Data(r io.Reader) error {
	m, err := mail.ReadMessage(r)
	if err != nil || s.login != "assay:"+signingSecret || s.to != "ana@lab.test" {
		return errors.New("not expected")
	}
	body, _ := io.ReadAll(quotedprintable.NewReader(m.Body))
	if !s.accept(m.Header.Get("Message-ID"), body) {
		return &smtp.SMTPError{Code: 451, Message: "try again later"}
	}
	return nil
}

func TestScheduleNoticesArriveUnderOneID(t *testing.T) {
	hooks, mails := &receiver{refusals: 7}, &receiver{refusals: 1}
	base, secret := hooks.serveWebhooks(t), filepath.Join(t.TempDir(), "secret")
	site{TB: t}.must(os.WriteFile(secret, []byte(signingSecret+"\n"), 0o600))
	sim := simulateLabs(t, notice.Config{
		WebhookURLs: []string{base + "/hooks/", base + "/exact"}, WebhookSecretFile: secret,
		SMTP: "smtp://assay@" + mails.serveMail(t), SMTPPasswordFile: secret,
		MailFrom: "Assay <assay@lab.test>", MailTo: []string{"@lab.test"},
	})
	for _, to := range []string{base + "/other", base + "/exact/more", base + "/hooks/../other", "ana@otherlab.test"} {
		sim.expectCode(sim.notices.Check(to), "destination-denied")
	}

	s := sim.withUsers()
	sim.put(s.as("ana"), "negative", schedule.Spec{
		OnDelivery: "labs", SQL: "SELECT patient FROM labs WHERE value < 0",
		Notify: []string{base + "/hooks/lab", "ana@lab.test"},
	})
	s.deliver("labs", "H1", "2025-03", labColumns+"P9,K,-4\n")
	sim.pass(0)
	s.deliver("labs", "H1", "2025-03", labColumns+"P9,K,4\n") // the notice is still owed, and holds up nothing
	sim.pass(0)
	sim.expectRuns("negative", "succeeded 1, retrying 1 webhook-failed")

	for range 10 {
		sim.elect()
		sim.pass(time.Hour)
	}
	sim.expectRuns("negative", "succeeded 1, succeeded 8")
	id := sim.runs("negative")[1].ID
	hooks.expect(t, id)
	mails.expect(t, "<"+id+"@lab.test>")
	s.expect("SELECT DISTINCT object FROM assay.audit WHERE action = 'notice'", "ana@lab.test | "+base, "")
}

func TestMailOfAnAlertHasOnlyItsTitleAndLink(t *testing.T) {
	mails, secret := &receiver{}, filepath.Join(t.TempDir(), "secret")
	site{TB: t}.must(os.WriteFile(secret, []byte(signingSecret+"\n"), 0o600))
	sim := simulateLabs(t, notice.Config{
		SMTP: "smtp://assay@" + mails.serveMail(t), SMTPPasswordFile: secret,
		MailFrom: "Assay <assay@lab.test>", MailTo: []string{"@lab.test"},
	})
	s := sim.withUsers()
	sim.put(s.as("ana"), "negative", schedule.Spec{
		Title: "Below zero", Description: "for P9", View: "#/ask?q=P9",
		OnDelivery: "labs", SQL: "SELECT 1 FROM labs WHERE patient = 'P9'", Notify: []string{"ana@lab.test"},
	})
	s.deliver("labs", "H1", "2025-03", labColumns+"P9,K,-4\n")
	sim.pass(0)
	sim.expectRuns("negative", "succeeded 1")

	want := "Below zero https://assay.test/#/schedules?name=negative&run=" + sim.runs("negative")[0].ID
	mails.mu.Lock()
	defer mails.mu.Unlock()
	if got := strings.Join(strings.Fields(mails.body), " "); got != want {
		t.Errorf("the mail says %q", got)
	}
}
