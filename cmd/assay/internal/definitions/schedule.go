package definitions

import (
	"context"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/client"
)

type schedule struct {
	Name  string `json:"name"`
	Owner string `json:"owner,omitempty"`
	client.ScheduleSpec
}

func readSchedules(ctx context.Context, c *cluster, into set) error {
	schedules, err := list[client.Schedule](ctx, c, "/v1/schedules")
	for _, s := range schedules {
		d := &schedule{s.Name, c.ownerOf("schedule", s.Name), s.ScheduleSpec}
		if whole, ok := c.outside.counterpart(into.add(d)).(*schedule); ok {
			d.File, d.Notify, d.Paused = whole.File, whole.Notify, whole.Paused
		}
	}
	return err
}

func (*schedule) kind() string             { return "schedule" }
func (s *schedule) label() string          { return s.Name }
func (s *schedule) file() (string, string) { return "schedules", s.Name }

func (s *schedule) check(ctx context.Context, c *cluster, _ definition) error {
	for _, to := range s.Notify {
		setting := "mail-to"
		if strings.Contains(to, "://") {
			setting = "webhook-urls"
		}
		if err := c.need(ctx, setting, "notices to "+conceal(to)); err != nil {
			return err
		}
	}
	if s.Remind != "" && len(s.Notify) == 0 && !s.Paused {
		return c.need(ctx, "mail-to", "reminders")
	}
	if s.File == "" {
		return nil
	}
	return c.needRoot(ctx, "export-roots", s.File)
}

// needRoot refuses a location that is clearly outside those that a setting allows. The server has the last word.
func (c *cluster) needRoot(ctx context.Context, setting, location string) error {
	roots, err := c.setting(ctx, setting)
	if err != nil {
		return err
	}
	u, err := url.Parse(location)
	if err != nil || u.Scheme != "file" && u.Scheme != "s3" {
		return fmt.Errorf("%q is neither file:///PATH nor s3://BUCKET/PREFIX", location)
	}

	mayHold := func(root string) bool {
		root = strings.TrimPrefix(strings.TrimSpace(root), "file://")
		if u.Scheme == "s3" || root == "" || strings.HasPrefix(root, "s3://") {
			return u.Scheme == "s3" && strings.HasPrefix(root, "s3://"+u.Host)
		}
		return !path.IsAbs(root) || strings.HasPrefix(path.Clean(u.Path), path.Clean(root))
	}
	if !slices.ContainsFunc(strings.Split(roots, ","), mayHold) {
		return fmt.Errorf("the nodes' setting %s does not allow %s", setting, location)
	}
	return nil
}

func (s *schedule) put(ctx context.Context, c *cluster, _ definition) error {
	spec := s.ScheduleSpec
	if c.outside != nil {
		spec.File, spec.Notify, spec.Paused = "", nil, true
	}
	err := c.put(ctx, forOwner(route("schedules", s.Name), s.Owner), spec)
	if err == nil && c.outside != nil {
		c.outside.add(s)
	}
	return err
}

func (s *schedule) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, route("schedules", s.Name))
}
