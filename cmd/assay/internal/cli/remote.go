package cli

import (
	"cmp"
	"context"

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

// Token returns the bearer token, if any.
func (r *Remote) Token() string { return r.Env("ASSAY_TOKEN") }

// Client returns a new client for the server.
func (r *Remote) Client() (*client.Client, error) { return client.New(r.Address(), r.Token()) }

// Action is the body of a command that needs a server.
type Action func(ctx context.Context, c *client.Client, args []string) error

// Run adapts an Action to cobra's RunE.
func (r *Remote) Run(action Action) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		c, err := r.Client()
		if err != nil {
			return Usage(err)
		}
		return action(cmd.Context(), c, args)
	}
}
