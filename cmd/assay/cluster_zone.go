package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/platform"
	"github.com/spf13/cobra"
)

func (cc clusterCmd) timeZoneCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "time-zone [ZONE]",
		Short: "Show or set the platform's time zone",
		Args:  cobra.MaximumNArgs(1),
		Long: `The console shows times and counts days in this zone. Tables that were set up from a sample also read
their files in it. Times that are loaded stay as they were read.`,
		Example: "  assay cluster time-zone Europe/Vienna",
		RunE: cc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			if len(args) > 0 {
				settings := platform.Settings{TimeZone: args[0]}
				if err := c.Call(ctx, http.MethodPut, "/v1/platform", settings, nil); err != nil {
					return err
				}
			}
			zone, err := platformZone(ctx, c)
			if err == nil {
				_, err = fmt.Fprintln(cc.term.Out, zone)
			}
			return err
		}),
	}
}

func platformZone(ctx context.Context, c *client.Client) (string, error) {
	var settings platform.Settings
	err := c.Call(ctx, http.MethodGet, "/v1/platform", nil, &settings)
	return cmp.Or(settings.TimeZone, "UTC"), err
}
