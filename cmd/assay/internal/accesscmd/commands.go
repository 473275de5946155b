// Package accesscmd implements the commands for signing in and for managing users, tokens and sessions. Start with
// Commands. Passwords and tokens are never taken from arguments, which other users of the machine can see.
package accesscmd

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

type commands struct {
	term   cli.Terminal
	remote *cli.Remote
}

// Commands returns the top-level commands.
func Commands(term cli.Terminal, remote *cli.Remote) []*cobra.Command {
	c := commands{term, remote}
	return []*cobra.Command{
		c.login(),
		c.logout(),
		c.whoami(),
		c.ui(),
		cli.Group("user", "Add, list, change and remove users",
			c.addUser(), c.inviteUser(), c.listUsers(), c.setUser(), c.setPassword(), c.removeUser(),
			c.setEmail(), c.strict()),
		cli.Group("token", "Create, list and revoke API tokens",
			c.createToken(), c.listCredentials("token"), c.revokeCredential("token")),
		cli.Group("session", "List and revoke sessions",
			c.listCredentials("session"), c.revokeCredential("session")),
		cli.Group("limit", "List and set the budgets and other limits of users and roles",
			c.listLimits(), c.setLimits()),
		c.usage(),
		cli.Group("audit", "Check the audit log, which is the table assay.audit", c.verifyAudit()),
	}
}

// cell formats a list for a table.
func cell(items []string) string { return cmp.Or(strings.Join(items, ","), "-") }
