package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"

	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

// Remote is the server that client commands connect to. Its address is resolved on use, after flags are parsed.
type Remote struct {
	URL string // the --url flag
	Env func(name string) string
}

// Address returns the server's URL, or a comma-separated list of them.
func (r *Remote) Address() string { return cmp.Or(r.URL, r.Env("ASSAY_URL"), "http://127.0.0.1:8080") }

// Token returns the bearer token from the environment or from "assay login", if any.
func (r *Remote) Token() string { return cmp.Or(r.Env("ASSAY_TOKEN"), r.SavedToken()) }

// Client returns a new client for the server.
func (r *Remote) Client() (*client.Client, error) { return r.ClientWith(r.Token()) }

// ClientWith is like Client with another token, which may be empty.
func (r *Remote) ClientWith(token string) (*client.Client, error) {
	c, err := client.New(r.Address(), token)
	if err != nil {
		return nil, err
	}
	c.ShowsWarnings = true
	c.Dialect = "mysql" // of the SQL that commands write themselves
	c.Study = r.Env("ASSAY_STUDY")

	certFile := r.Env("ASSAY_CLIENT_CERT")
	if certFile == "" {
		return c, nil
	}

	pair, err := tls.LoadX509KeyPair(certFile, cmp.Or(r.Env("ASSAY_CLIENT_KEY"), certFile))
	if err != nil {
		return nil, fmt.Errorf("load ASSAY_CLIENT_CERT and ASSAY_CLIENT_KEY: %w", err)
	}
	c.SetTLSConfig(&tls.Config{Certificates: []tls.Certificate{pair}})
	return c, nil
}

// Action is the body of a command that needs a server.
type Action func(ctx context.Context, c *client.Client, args []string) error

// Run adapts an Action to cobra's RunE.
func (r *Remote) Run(action Action) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		c, err := r.Client()
		if err != nil {
			return Usage(err)
		}
		c.OnWarning = func(text string) { cmd.PrintErrln("warning:", text) }
		return action(cmd.Context(), c, args)
	}
}
