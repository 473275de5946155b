package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

// UsageError marks an error as caused by invalid arguments, which has its own exit code.
type UsageError struct{ error }

// Unwrap returns the underlying error.
func (u UsageError) Unwrap() error { return u.error }

// Usage wraps err in a UsageError.
func Usage(err error) error { return UsageError{err} }

// Usagef formats a UsageError like fmt.Errorf.
func Usagef(format string, args ...any) error { return Usage(fmt.Errorf(format, args...)) }

// Group returns a command that only has subcommands.
func Group(use, short string, children ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return fmt.Errorf("unknown command %q for %q", args[0], cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(children...)
	return cmd
}
