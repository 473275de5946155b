package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/http/client"
)

func (sc scheduleCmd) remindCommand() *cobra.Command {
	var spec client.ScheduleSpec
	cmd := &cobra.Command{
		Use:     "remind NAME TABLE",
		Short:   "Create or replace a schedule that mails the hospitals that have not delivered",
		Args:    cobra.ExactArgs(2),
		Example: `  assay schedule remind labs-due labs --days=-3,1,14 --tz Europe/Vienna`,
	}
	fl := cmd.Flags()
	fl.IntSliceVar(&spec.RemindDays, "days", []int{-3, 1}, "days from the due date on which to write; -3 is before it")
	fl.StringVar(&spec.TimeZone, "tz", "", "time zone in which the mail goes out at 08:00 (default: the platform's)")
	fl.StringArrayVar(&spec.Notify, "notify", nil, "webhook URL or mail address to tell if any hospital is reminded")
	fl.StringVar(&spec.Description, "description", "", "what the schedule is for")
	fl.BoolVar(&spec.Paused, "paused", false, "start no runs until it is resumed")

	cmd.RunE = sc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		spec.Remind = args[1]
		s, err := c.PutSchedule(ctx, args[0], spec)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(sc.term.Out, "schedule %s runs %s\n", s.Name, triggerText(s))
		return err
	})
	return cmd
}

func reminderText(s *client.Schedule) string {
	var days []string
	for _, day := range s.RemindDays {
		days = append(days, fmt.Sprintf("%+d", day))
	}
	return strings.Join(days, ", ") + " days from each due date of " + s.Remind
}
