package main

import (
	"fmt"
	"runtime"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/spf13/cobra"
)

func versionCommand(term cli.Terminal) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintf(term.Out, "assay %s %s/%s %s\n",
				version, runtime.GOOS, runtime.GOARCH, runtime.Version())
			return err
		},
	}
}
