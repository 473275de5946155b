package accesscmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

const (
	presentCodePrompt = "Code of your present second factor"
	newCodePrompt     = "Code from the app"
)

// completeLogin signs in, and asks for whatever the server needs beyond the password.
func (c commands) completeLogin(ctx context.Context, server *client.Client, secrets secretReader, req api.Login) error {
	req.Bearer = true
	for {
		var session api.Credential
		err := server.Call(ctx, http.MethodPost, "/v1/auth/login", req, &session)
		if err == nil {
			c.printRecoveryCodes(session.RecoveryCodes)
			return c.save(ctx, session.Token)
		}
		refusal, ok := errors.AsType[*client.Problem](err)
		if !ok {
			return err
		}

		switch refusal.Code {
		case api.CodeSecondFactorRequired:
			req.Code, err = secrets.read(ctx, presentCodePrompt)
		case api.CodeNewPasswordRequired:
			fmt.Fprintln(c.term.Err, refusal.Detail)
			req.NewPassword, err = secrets.newPassword(ctx)
		case api.CodeEnrollmentRequired:
			if secrets.tty == nil { // a script would write the key into its log
				return fmt.Errorf("%w; without a terminal, add --enroll", refusal)
			}
			req.NewFactor, err = c.enroll(ctx, server, secrets, req)
		case "bad-enrollment":
			if req.NewFactor != nil {
				req.NewFactor.Code, err = c.askAgain(ctx, secrets, newCodePrompt, refusal)
			}
		case "wrong-code":
			if req.NewFactor != nil {
				req.Code, err = c.askAgain(ctx, secrets, presentCodePrompt, refusal)
			}
		}
		if err != nil {
			return err
		}
	}
}

// askAgain reads another code during an enrollment, because starting over would draw a new key and leave a useless one
// in the app. Without an answer, it returns the refusal.
func (c commands) askAgain(
	ctx context.Context, secrets secretReader, prompt string, refusal *client.Problem,
) (string, error) {
	fmt.Fprintf(c.term.Err, "%s; try again, or give an empty line to stop\n", refusal.Detail)
	code, err := secrets.read(ctx, prompt)
	if err != nil {
		return "", refusal
	}
	return code, nil
}

// enroll shows a new key, and asks for its first code.
func (c commands) enroll(
	ctx context.Context, server *client.Client, secrets secretReader, login api.Login,
) (*api.NewFactor, error) {
	var key api.Enrollment
	req := api.EnrollmentRequest{User: login.User, Password: login.Password}
	if err := server.Call(ctx, http.MethodPost, "/v1/auth/enrollment", req, &key); err != nil {
		return nil, err
	}

	if secrets.tty != nil {
		fmt.Fprint(c.term.Err, drawQR(key.QR))
	}
	fmt.Fprintln(c.term.Err, "add this key to your authenticator app:", key.Secret)
	code, err := secrets.read(ctx, newCodePrompt)
	return &api.NewFactor{Secret: key.Secret, Code: code}, err
}

// drawQR puts two rows into each line, so that the modules are square. It is black on white in any color scheme.
func drawQR(rows []string) string {
	blocks := map[string]string{"00": " ", "10": "▀", "01": "▄", "11": "█"}
	var out strings.Builder
	for pair := range slices.Chunk(rows, 2) {
		upper, lower := pair[0], pair[len(pair)-1] // an odd last row is a part of the margin
		out.WriteString("\x1b[30;107m")
		for x := range min(len(upper), len(lower)) {
			out.WriteString(blocks[upper[x:x+1]+lower[x:x+1]])
		}
		out.WriteString("\x1b[0m\n")
	}
	return out.String()
}

func (c commands) printRecoveryCodes(codes []string) {
	if len(codes) > 0 {
		fmt.Fprintln(c.term.Err, "keep these recovery codes, which are not shown again; each replaces the app once")
		fmt.Fprintln(c.term.Out, strings.Join(codes, "\n"))
	}
}
