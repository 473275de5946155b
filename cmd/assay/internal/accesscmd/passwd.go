package accesscmd

import (
	"context"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

func (c commands) setPassword() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "passwd [NAME]",
		Short: "Change your password, or reset a user's",
		Args:  cobra.MaximumNArgs(1),
		Long: `Change your own password, or as an administrator reset that of NAME. Passwords are asked for, or
read from standard input: first the current one if there is no NAME, then the new one.`,
	}

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) (err error) {
		var change api.PasswordChange
		secrets, own := c.secrets(), len(args) == 0
		if own {
			if change.Current, err = secrets.read(ctx, "Current password"); err != nil {
				return err
			}
		}
		if change.New, err = secrets.newPassword(ctx); err != nil {
			return err
		}

		if own {
			err = server.Call(ctx, http.MethodPut, "/v1/me/password", change, nil)
		} else {
			err = server.Call(ctx, http.MethodPatch, userPath(args[0]), api.UserChange{Password: &change.New}, nil)
		}
		if err == nil {
			fmt.Fprintln(c.term.Err, "changed the password; sessions started with the old one have ended")
		}
		return err
	})
	return cmd
}
