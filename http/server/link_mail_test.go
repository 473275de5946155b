package server_test

import (
	"context"
	"regexp"
	"testing"

	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/node/notice"
)

type outbox chan string

func (outbox) SendsMail() bool { return true }

func (o outbox) Send(_ context.Context, to string, n notice.Notice) error {
	o <- to + " " + n.Text
	return nil
}

func TestMailedLinksUseOnlyThePublicURL(t *testing.T) {
	mails := make(outbox, 10)
	open := func(publicURL string) visitor {
		r := start(t, setup{tokens: fileToken, mail: mails, cfg: server.Config{PublicURL: publicURL}})
		root := r.visit(t, "Authorization", "Bearer "+fileToken)
		root.expect(`POST /v1/users {"name":"ada","password":"long enough","email":"ada@example.org"}`, 201, "")
		return root
	}

	root := open("")
	root.expect("POST /v1/users/ada/invitation {}", 201, `"mail_error"`)
	root.expect(`POST /v1/auth/reset {"user":"ada"}`, 409, "no-mail")

	root = open("https://assay.example.org")
	root.expect("POST /v1/users/ada/invitation {}", 201, `"mailed_to":"ada@example.org"`)
	for _, name := range []string{"", "nobody", "ada"} {
		root.expect(`POST /v1/auth/reset {"user":"`+name+`"}`, 204, "")
	}
	eventually(t, "two mails", func() bool { return len(mails) == 2 })
	want := regexp.MustCompile(`(?s)^ada@example.org .*\nhttps://assay.example.org/signin#invitation=`)
	for range 2 {
		if text := <-mails; !want.MatchString(text) {
			t.Error(text)
		}
	}
}
