package accesscmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

func TestMistypedCodeKeepsTheNewKey(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var req api.Login
		if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
			t.Error(err)
			return
		}
		code := "both-right" // a refusal too, so that the test saves no credentials
		if *req.NewFactor != (api.NewFactor{Secret: "KEY", Code: "new"}) {
			code = "bad-enrollment"
		} else if req.Code != "present" {
			code = "wrong-code"
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprintf(w, `{"status":400,"detail":"refused","code":%q}`, code)
	}))
	defer node.Close()
	server, err := client.New(node.URL, "")
	if err != nil {
		t.Fatal(err)
	}

	for typed, want := range map[string]string{
		"":                           "bad-enrollment",
		"new\n":                      "wrong-code",
		"typo\nnew\ntypo\npresent\n": "both-right",
	} {
		c := commands{term: cli.Terminal{In: strings.NewReader(typed), Out: io.Discard, Err: io.Discard}}
		req := api.Login{Code: "typo", NewFactor: &api.NewFactor{Secret: "KEY", Code: "typo"}}
		err := c.completeLogin(t.Context(), server, c.secrets(), req)
		if refusal, ok := errors.AsType[*client.Problem](err); !ok || refusal.Code != want {
			t.Errorf("after %q: %v, want %s", typed, err, want)
		}
	}
}
