package accesscmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/http/client"
)

func (c commands) inviteUser() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "invite NAME",
		Short: "Print a link with which a user sets a password once",
		Args:  cobra.ExactArgs(1),
		Long: `Print a link with which a user sets a password once. It ends the user's earlier invitations. A present
password keeps working until the link is used. If the user has a mail address, the link also goes there.`,
	}
	lifetime := cmd.Flags().Duration("valid-for", 0, "how long the link works, at most 720h (default 7 days)")

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		return c.printInvitation(ctx, server, args[0], *lifetime)
	})
	return cmd
}

func (c commands) printInvitation(
	ctx context.Context, server *client.Client, name string, lifetime time.Duration,
) error {
	link, err := server.Invite(ctx, name, lifetime)
	if err != nil {
		return err
	}
	advice := "send this link to " + name
	if link.MailedTo != "" {
		advice = "mailed this link to " + link.MailedTo
	} else if link.MailError != "" {
		fmt.Fprintln(c.term.Err, "warning: the link was not mailed:", link.MailError)
	}
	fmt.Fprintf(c.term.Err, "%s; it works once, until %s\n", advice, link.ExpiresAt.Format(time.RFC3339))
	_, err = fmt.Fprintln(c.term.Out, link.URL)
	return err
}
