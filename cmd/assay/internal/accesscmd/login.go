package accesscmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

func (c commands) login() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "login [USER]",
		Short: "Sign in for later commands",
		Args:  cobra.MaximumNArgs(1),
		Long: `Sign in, and save the credentials under ~/.config/assay for later commands. Without a user, you
approve the sign-in in a browser on any machine. Passwords and tokens are asked for, or read from
standard input. So is the code of your second factor, if you have one.`,
		Example: `  assay login
  assay login ada
  assay login ada --enroll
  assay login --with-token < token.txt`,
	}
	withToken := cmd.Flags().Bool("with-token", false, "save an API token instead of starting a session")
	enroll := cmd.Flags().Bool("enroll", false, "set up or replace the second factor of USER")
	cmd.MarkFlagsMutuallyExclusive("with-token", "enroll")

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		switch {
		case *withToken:
			token, err := c.secrets().read(ctx, "Token")
			if err != nil {
				return err
			}
			return c.save(ctx, strings.TrimSpace(token))
		case len(args) == 1:
			secrets := c.secrets()
			password, err := secrets.read(ctx, "Password")
			if err != nil {
				return err
			}
			req := api.Login{User: args[0], Password: password}
			if *enroll {
				if req.NewFactor, err = c.enroll(ctx, server, secrets, req); err != nil {
					return err
				}
			}
			return c.completeLogin(ctx, server, secrets, req)
		case *enroll:
			return cli.Usagef("--enroll needs your user name")
		}
		return c.loginInBrowser(ctx, server)
	})
	return cmd
}

func (c commands) loginAs(ctx context.Context, server *client.Client, user, password string) error {
	return c.completeLogin(ctx, server, c.secrets(), api.Login{User: user, Password: password})
}

func (c commands) loginInBrowser(ctx context.Context, server *client.Client) error {
	session, err := server.LoginDevice(ctx, func(d api.DeviceAuthorization) {
		fmt.Fprintf(c.term.Err, "open %s\nand approve the code %s; waiting\n", d.VerificationURIComplete, d.UserCode)
	})
	if err != nil {
		return err
	}
	return c.save(ctx, session.Token)
}

// save checks a token with the server and keeps it for later commands.
func (c commands) save(ctx context.Context, token string) error {
	server, err := c.remote.ClientWith(token)
	if err != nil {
		return err
	}
	me, err := server.Me(ctx)
	if err != nil {
		return err
	}
	if me.Name == "" {
		return errors.New("this server has no users yet, so there is no need to sign in")
	}
	if err := c.remote.SaveToken(token); err != nil {
		return err
	}

	fmt.Fprintf(c.term.Err, "signed in as %s\n", me.Name)
	c.warnOfOverride()
	return nil
}

func (c commands) warnOfOverride() {
	if c.term.Env("ASSAY_TOKEN") != "" {
		fmt.Fprintln(c.term.Err, "ASSAY_TOKEN is set; commands use it until you unset it")
	}
}

func (c commands) logout() *cobra.Command {
	cmd := &cobra.Command{Use: "logout", Short: "End the session and delete the saved credentials", Args: cobra.NoArgs}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		defer c.warnOfOverride()
		token := c.remote.SavedToken()
		if token == "" {
			fmt.Fprintln(c.term.Err, "not signed in")
			return nil
		}

		server, err := c.remote.ClientWith(token)
		if err := errors.Join(err, c.remote.ForgetToken()); err != nil {
			return err
		}
		if err := server.Logout(cmd.Context()); err != nil {
			return fmt.Errorf("deleted the saved credentials, but could not end the session: %w", err)
		}
		fmt.Fprintln(c.term.Err, "signed out")
		return nil
	}
	return cmd
}

func (c commands) whoami() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "whoami", Short: "Show who you are and what you may do", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, _ []string) error {
		me, err := server.Me(ctx)
		if err != nil {
			return err
		}
		if format == "json" {
			return c.term.PrintJSON(me)
		}

		header := []string{"user", "method", "roles", "rights"}
		return cli.PrintList(c.term, format, []api.Me{me}, header, func(me api.Me) []any {
			return []any{cmp.Or(me.Name, "-"), me.Method, cell(me.Roles), cell(me.Rights)}
		})
	})
	return cmd
}
