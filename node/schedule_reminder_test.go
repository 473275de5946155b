package node_test

import (
	"io"
	"net"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/sources"
)

// postbox takes mail, and turns one recipient away once.
type postbox struct {
	mu       sync.Mutex
	busy     string
	letters  []string
	lastText string
}

type letter struct {
	*postbox
	to string
}

func (*letter) Reset()                               {}
func (*letter) Logout() error                        { return nil }
func (*letter) Mail(string, *smtp.MailOptions) error { return nil }

func (l *letter) Rcpt(to string, _ *smtp.RcptOptions) error {
	l.to = to
	return nil
}

func (l *letter) Data(r io.Reader) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	m, err := mail.ReadMessage(r)
	if err != nil || l.to == l.busy {
		l.busy = ""
		return &smtp.SMTPError{Code: 451, Message: "try again later"}
	}
	text, _ := io.ReadAll(m.Body)
	l.lastText = string(text)
	l.letters = append(l.letters, l.to+" "+strings.TrimPrefix(m.Header.Get("Subject"), "Assay: labs "))
	return nil
}

func (p *postbox) serve(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	site{TB: t}.must(err)
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) {
		return &letter{postbox: p}, nil
	}))
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })
	return "smtp://" + l.Addr().String()
}

func (p *postbox) expect(t *testing.T, want ...string) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Sort(p.letters); !slices.Equal(p.letters, want) {
		t.Errorf("got %q\nwant %q", p.letters, want)
	}
	p.letters = nil
}

func TestRemindersGoOutOnce(t *testing.T) {
	const day = 24 * time.Hour
	box := &postbox{busy: "b@lab.test"}
	sim := simulateLabs(t, notice.Config{SMTP: box.serve(t), MailFrom: "assay@lab.test", MailTo: []string{"@lab.test"}})
	s := sim.withUsers()
	s.list(
		sources.Source{Code: "H1", Contacts: []string{"Lab <a@lab.test>, A@lab.test", "+43 1 234", "b@lab.test"}},
		sources.Source{Code: "H2", Contacts: []string{"c@lab.test", "x@elsewhere.test"}},
		sources.Source{Code: "H3", Contacts: []string{"d@lab.test"}, FirstPeriod: "2027-01"},
		sources.Source{Code: "H4"})
	s.putDocument("labs", coverage.Kind, `{"all_sources":true,"periods":{"from":"2025-01"},"due_day":10}`)

	spec := schedule.Spec{Remind: "labs", RemindDays: []int{-3, 1}}
	_, _, err := sim.scheduler().Put(s.as("h1").ctx, "due", spec, saved.PutOptions{})
	s.expectCode(err, "access-denied")
	_, _, err = sim.scheduler().Put(s.ctx, "due", schedule.Spec{Remind: "labs"}, saved.PutOptions{})
	s.expectCode(err, "bad-schedule")
	sim.put(s.as("stella"), "due", spec)

	sim.pass(6*day + 7*time.Hour) // it was 1 January 2027, and two years of old gaps are no reason to write
	box.expect(t)
	sim.pass(time.Hour)
	const soon = " for 2026-12 from H1 is due on 10 January 2027"
	box.expect(t, "a@lab.test"+soon, "c@lab.test for 2026-12 from H2 is due on 10 January 2027")
	sim.elect()
	sim.pass(time.Hour)
	box.expect(t, "b@lab.test"+soon)

	s.deliver("labs", "H1", "2026-12", labColumns+"P1,K,4\n")
	sim.pass(4 * day)
	box.expect(t, "c@lab.test for 2026-12 from H2 was due on 10 January 2027")
	if n := strings.Count(box.lastText, ", which was due"); n != 22 {
		t.Errorf("the mail lists %d earlier months: %s", n, box.lastText)
	}
	sim.expectRuns("due", "succeeded 1, succeeded 2")
	if run := sim.runs("due")[0]; run.Rows != 2 || strings.Join(run.Warnings, " ") != "destination-denied no-contact" {
		t.Errorf("%+v", run)
	}

	// After an outage, the reminder before the due date is not sent beside the one after it.
	s.deliver("labs", "H1", "2027-01", labColumns+"P1,K,5\n")
	s.deliver("labs", "H2", "2027-01", labColumns+"P2,K,5\n")
	sim.pass(40 * day)
	box.expect(t, "d@lab.test for 2027-01 from H3 was due on 10 February 2027")
	s.expect("SELECT DISTINCT object FROM assay.audit WHERE action = 'notice'",
		"a contact of H1 | a contact of H2 | a contact of H3", "")

	// By hand it writes about what is overdue, and not about February, which is not due yet.
	s.deliver("labs", "H3", "2027-01", labColumns+"P3,K,5\n")
	sim.pass(10 * day)
	_, err = sim.scheduler().RunNow(s.ctx, "due", "", "")
	s.must(err)
	sim.pass(time.Minute)
	const latest = " for 2026-11 from H1 was due on 10 December 2026"
	box.expect(t, "a@lab.test"+latest, "b@lab.test"+latest, "c@lab.test for 2026-12 from H2 was due on 10 January 2027")
}

func TestRefusedPasswordIsTriedOnce(t *testing.T) {
	hooks, mails := &receiver{refusals: 2}, &receiver{}
	hook, secret := hooks.serveWebhooks(t)+"/hooks/lab", filepath.Join(t.TempDir(), "secret")
	site{TB: t}.must(os.WriteFile(secret, []byte(signingSecret), 0o600))
	sim := simulateLabs(t, notice.Config{
		WebhookURLs: []string{hook}, WebhookSecretFile: secret, MailFrom: "assay@lab.test", MailTo: []string{"@lab.test"},
		SMTP: "smtp://other@" + mails.serveMail(t), SMTPPasswordFile: secret,
	})
	s := sim.withUsers()
	s.list(sources.Source{Code: "H1", Contacts: []string{"a@lab.test", "b@lab.test"}},
		sources.Source{Code: "H2", Contacts: []string{"c@lab.test"}})
	s.putDocument("labs", coverage.Kind, `{"all_sources":true,"periods":{"from":"2025-01"},"due_day":1}`)
	sim.put(s.as("stella"), "mail", schedule.Spec{Remind: "labs", RemindDays: []int{0}})
	sim.put(s.as("stella"), "both", schedule.Spec{Remind: "labs", RemindDays: []int{0}, Notify: []string{hook}})

	for range 14 {
		sim.elect()
		sim.pass(time.Hour)
	}
	sim.expectRuns("mail", "failed 1 mail-login-refused")
	sim.expectRuns("both", "failed 3 mail-login-refused")
	said := sim.runs("mail")[0].Error.Message
	if mails.logins.Load() != 2 || sim.runs("both")[0].Notified != 1 || !strings.Contains(said, "is disabled") {
		t.Errorf("%d logins: %s", mails.logins.Load(), said)
	}
}
