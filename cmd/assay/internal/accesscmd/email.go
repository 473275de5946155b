package accesscmd

import (
	"context"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

func (c commands) setEmail() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "email ADDRESS",
		Short: "Change your own mail address, with your password and code",
		Args:  cobra.ExactArgs(1),
	}
	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		me, err := server.Me(ctx)
		if err != nil {
			return err
		}

		change := api.EmailChange{Email: args[0]}
		secrets := c.secrets()
		if change.Password, err = secrets.read(ctx, "Password"); err != nil {
			return err
		}
		if me.HasSecondFactor {
			if change.Code, err = secrets.read(ctx, "Code"); err != nil {
				return err
			}
		}
		if err := server.Call(ctx, http.MethodPut, "/v1/me/email", change, nil); err != nil {
			return err
		}
		fmt.Fprintln(c.term.Err, "changed your mail address")
		return nil
	})
	return cmd
}
