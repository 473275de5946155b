package node_test

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/assaydb/assay/raft/access"
)

// letterSession passes each mail on as its recipient, a blank and its text.
type letterSession struct {
	letters chan<- string
	to      string
}

func (*letterSession) Reset()                               {}
func (*letterSession) Logout() error                        { return nil }
func (*letterSession) Mail(string, *smtp.MailOptions) error { return nil }

func (s *letterSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = to
	return nil
}

func (s *letterSession) Data(r io.Reader) error {
	m, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(quotedprintable.NewReader(m.Body))
	s.letters <- fmt.Sprintf("%s %s", s.to, text)
	return err
}

func TestChangedCredentialsAreMailed(t *testing.T) {
	letters := make(chan string, 100)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	site{TB: t}.must(err)
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) {
		return &letterSession{letters: letters}, nil
	}))
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })

	s := openSite(t, map[string]string{
		"smtp": "smtp://" + l.Addr().String(), "mail-from": "assay@lab.test", "mail-to": "@lab.test",
	}).withUsers()
	alter := func(change func(*access.User)) {
		s.must(s.node.NewAccessStore().Update(s.ctx, func(e *access.Edit) error { return e.AlterUser("ana", change) }))
	}
	expect := func(to, fact string) {
		t.Helper()
		select {
		case got := <-letters:
			hasSecret := strings.Contains(got, "SECRET") || strings.Contains(got, "argon2")
			if !strings.HasPrefix(got, to+" ") || !strings.Contains(got, fact) || hasSecret {
				t.Errorf("want %q to %s, got %s", fact, to, got)
			}
		case <-time.After(time.Minute):
			t.Fatalf("%s got no mail with %q", to, fact)
		}
	}

	alter(func(u *access.User) { u.Email = "ana@lab.test" })
	expect("ana@lab.test", "mail address added")
	s.sql("ALTER USER ana IDENTIFIED BY 'first SECRET of hers'", "SET PASSWORD FOR ana = 'second SECRET of hers'")
	expect("ana@lab.test", "password added")
	expect("ana@lab.test", "password changed")

	alter(func(u *access.User) { u.SetSecondFactor("SECRET", []string{"a", "b"}) })
	expect("ana@lab.test", "second factor added")
	alter(func(u *access.User) { u.SecondFactor.Recovery = []string{"b"} }) // spending a recovery code is no change
	s.sql("GRANT auditor TO ana")
	alter(func(u *access.User) { u.SetSecondFactor("", nil) })
	expect("ana@lab.test", "second factor removed")

	alter(func(u *access.User) { u.Email = "other@lab.test" })
	expect("ana@lab.test", "mail address changed")
	expect("other@lab.test", "mail address changed")

	s.must(server.Close())
	s.sql("SET PASSWORD FOR ana = 'third SECRET of hers'") // it does not wait for the mail server
}
