package accesscmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/access"
)

func userPath(name string) string { return "/v1/users/" + url.PathEscape(name) }

// userFlags registers the flags that add and set share. The result returns the change that they ask for.
func userFlags(cmd *cobra.Command) func() (api.UserChange, error) {
	f := cmd.Flags()
	roles := f.StringSlice("role", nil, "hospital, analyst, steward, operator, auditor, administrator or your own")
	sources := f.StringArray("source", nil, "a source that a hospital delivers as; repeatable")
	attributes := f.StringArray("attribute", nil, "NAME=VALUE for row policies; repeatable; NAME= removes it")
	certificate := f.String("certificate", "", "common name of the user's client certificate")
	external := f.String("external", "", "'ISSUER SUBJECT': the user's identity for single sign-on; empty unlinks it")
	disabled := f.Bool("disabled", false, "refuse all of the user's credentials; --disabled=false undoes it")
	validUntil := f.String("valid-until", "", "date or time in UTC at which the account ends; empty removes the end")
	email := f.String("email", "", "mail address for invitations, forgotten passwords and notices; empty removes it")
	noPassword := f.Bool("no-password", false, "allow only tokens and certificates")

	return func() (api.UserChange, error) {
		change := api.UserChange{Attributes: map[string][]string{}}
		if f.Changed("role") {
			change.Roles = roles
		}
		if f.Changed("source") {
			change.Attributes[access.SourceAttribute] = *sources
		}
		if f.Changed("certificate") {
			change.Certificate = certificate
		}
		if f.Changed("external") {
			change.External = external
		}
		if f.Changed("disabled") {
			change.Disabled = disabled
		}
		if f.Changed("valid-until") {
			change.ValidUntil = validUntil
		}
		if f.Changed("email") {
			change.Email = email
		}
		if *noPassword {
			change.Password = new("")
		}

		for _, pair := range *attributes {
			name, value, ok := strings.Cut(pair, "=")
			if name = strings.ToLower(name); !ok || name == "" {
				return change, cli.Usagef("--attribute %q is not NAME=VALUE", pair)
			}
			change.Attributes[name] = append(change.Attributes[name], value)
		}
		return change, nil
	}
}

func (c commands) addUser() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add NAME",
		Short: "Create a user",
		Args:  cobra.ExactArgs(1),
		Long: `Create a user. The password is asked for, or read from standard input. On an open node the first
user becomes the administrator, you are signed in as that user, and anonymous access ends.`,
		Example: `  assay user add ada --role analyst
  assay user add st-mary --role hospital --source H0042 --email lab@st-mary.example --invite
  assay user add st-mary-lis --role hospital --source H0042 --no-password`,
	}
	flags := userFlags(cmd)
	link := cmd.Flags().String("setup-link", "", "the link that assay serve printed, if the node is not open")
	invite := cmd.Flags().Bool("invite", false, "ask for no password, and print a link with which the user sets one")
	for _, other := range []string{
		"role", "source", "attribute", "certificate", "external", "disabled", "no-password", "invite", "email",
	} {
		cmd.MarkFlagsMutuallyExclusive("setup-link", other)
	}

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		change, err := flags()
		if err != nil {
			return err
		}
		if *invite {
			change.Password = new("")
		}
		if change.Password == nil {
			password, err := c.secrets().newPassword(ctx)
			if err != nil {
				return err
			}
			change.Password = &password
		}

		if *link != "" {
			return c.redeemSetupLink(ctx, server, *link, args[0], *change.Password)
		}
		if err := c.createUser(ctx, server, api.NewUser{Name: args[0], UserChange: change}); err != nil || !*invite {
			return err
		}
		return c.printInvitation(ctx, server, args[0], 0)
	})
	return cmd
}

func (c commands) createUser(ctx context.Context, server *client.Client, req api.NewUser) error {
	var status api.AuthStatus
	if err := server.Call(ctx, http.MethodGet, "/v1/auth", nil, &status); err != nil {
		return err
	}
	if !status.Open && !status.HasUsers && c.remote.Token() == "" {
		return cli.Usagef("the first user needs --setup-link with the link that assay serve printed, or ASSAY_TOKEN")
	}
	if status.Open && req.Roles == nil {
		req.Roles = &[]string{access.Administrator}
	}

	var user api.User
	if err := server.Call(ctx, http.MethodPost, "/v1/users", req, &user); err != nil {
		return err
	}
	fmt.Fprintf(c.term.Err, "created user %s (roles: %s)\n", user.Name, cell(user.Roles))
	if slices.Contains(user.Roles, access.Hospital) && len(user.Attributes[access.SourceAttribute]) == 0 {
		fmt.Fprintf(c.term.Err, "warning: this user has no hospital yet; run assay user set %s --source CODE\n",
			user.Name)
	}

	if status.Open {
		return c.loginAs(ctx, server, req.Name, *req.Password)
	}
	return nil
}

func (c commands) redeemSetupLink(ctx context.Context, server *client.Client, link, name, password string) error {
	_, fragment, _ := strings.Cut(link, "#")
	values, _ := url.ParseQuery(fragment)
	req := api.Setup{Code: values.Get("setup"), User: name, Password: password}
	if err := server.Call(ctx, http.MethodPost, "/v1/auth/setup", req, nil); err != nil {
		return err
	}

	fmt.Fprintf(c.term.Err, "created user %s (roles: %s)\n", name, access.Administrator)
	return c.loginAs(ctx, server, name, password)
}

func (c commands) listUsers() *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "list", Short: "List users", Args: cobra.NoArgs}
	cli.FormatFlag(cmd, &format)
	dormant := cmd.Flags().String("dormant", "", "only enabled users who have not signed in for this long, such as 90d")

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, _ []string) error {
		filter := url.Values{}
		if *dormant != "" {
			filter.Set("dormant", *dormant)
		}
		users, err := client.ListWhere[api.User](ctx, server, "/v1/users", filter)
		if err != nil {
			return err
		}
		return c.printUsers(format, users...)
	})
	return cmd
}

func (c commands) printUsers(format string, users ...api.User) error {
	header := []string{"user", "roles", "sign-in", "attributes", "email", "last sign-in"}
	return cli.PrintList(c.term, format, users, header, func(u api.User) []any {
		var attributes []string
		for _, name := range slices.Sorted(maps.Keys(u.Attributes)) {
			attributes = append(attributes, name+"="+strings.Join(u.Attributes[name], "|"))
		}
		last := "-"
		if !u.LastSignIn.IsZero() {
			last = u.LastSignIn.Format(time.RFC3339)
		}
		return []any{u.Name, cell(u.Roles), cell(signInMethods(u)), cell(attributes), cmp.Or(u.Email, "-"), last}
	})
}

func signInMethods(u api.User) (methods []string) {
	if u.Disabled {
		return []string{"disabled"}
	}
	if !u.ValidUntil.IsZero() && time.Now().After(u.ValidUntil) {
		return []string{"expired"}
	}
	if u.HasPassword && u.HasSecondFactor {
		methods = append(methods, "password+code")
	} else if u.HasPassword {
		methods = append(methods, "password")
	}
	if u.External != "" {
		methods = append(methods, "oidc")
	}
	if u.Certificate != "" {
		methods = append(methods, "certificate")
	}
	return methods
}

func (c commands) setUser() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Replace a user's roles, attributes or certificate, or disable the user",
		Args:  cobra.ExactArgs(1),
	}
	flags := userFlags(cmd)
	reset := cmd.Flags().Bool("reset-second-factor", false, "remove the second factor, as after a lost phone")

	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		change, err := flags()
		if err != nil {
			return err
		}
		change.ResetSecondFactor = *reset

		var user api.User
		if err := server.Call(ctx, http.MethodPatch, userPath(args[0]), change, &user); err != nil {
			return err
		}
		return c.printUsers("table", user)
	})
	return cmd
}

func (c commands) removeUser() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove a user with its grants, tokens and sessions",
		Args:  cobra.ExactArgs(1),
	}
	cmd.RunE = c.remote.Run(func(ctx context.Context, server *client.Client, args []string) error {
		if err := server.Call(ctx, http.MethodDelete, userPath(args[0]), nil, nil); err != nil {
			return err
		}
		fmt.Fprintf(c.term.Err, "removed user %s\n", args[0])
		return nil
	})
	return cmd
}
