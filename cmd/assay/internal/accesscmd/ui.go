package accesscmd

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

func (c commands) ui() *cobra.Command {
	cmd := &cobra.Command{Use: "ui", Short: "Print a link that signs you in to the console, once", Args: cobra.NoArgs}
	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, _ []string) error {
		link, err := server.SignInLink(ctx)
		if err != nil {
			return err
		}

		_, err = fmt.Fprintln(c.term.Out, link.URL)
		return err
	})
	return cmd
}
