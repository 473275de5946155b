package main

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/assaydb/assay"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/storage/timezone"
	"github.com/spf13/cobra"
)

// pseudoVersion is what the go command makes up for a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-[0-9a-f]{12}`)

// versionOf returns the linker's version, or else the tag that go install recorded, or else the release's number.
func versionOf(linked string, info *debug.BuildInfo) string {
	module := info.Main.Version
	isTag := strings.HasPrefix(module, "v") && !pseudoVersion.MatchString(module)
	if linked == assay.Release && isTag {
		return module
	}
	return linked
}

// describeVersion adds the commit if the build recorded it, because all commits between two releases share a number.
func describeVersion() string {
	text := fmt.Sprintf("%s %s/%s %s tzdata %s",
		version, runtime.GOOS, runtime.GOARCH, runtime.Version(), timezone.Version())
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == "vcs.revision" {
				text += fmt.Sprintf(" commit %.8s", setting.Value)
			}
		}
	}
	return text
}

func versionCommand(term cli.Terminal) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(term.Out, "assay", describeVersion())
			return err
		},
	}
}
