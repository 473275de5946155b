package quota_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

type memoryCatalog struct{ *catalog.Machine }

func (c memoryCatalog) Propose(_ context.Context, cmd catalog.Command) (catalog.Result, error) {
	return c.Apply(catalog.Encode(cmd))
}

func (memoryCatalog) Barrier(context.Context) error { return nil }

// accounts gives the users ana and bob a role with limits, and the network 192.0.2.0/24 others.
func accounts(t *testing.T, now *time.Time, role, network access.Limits) func(user, address string) *quota.Account {
	store := access.NewStore(memoryCatalog{catalog.New()})
	err := store.Update(access.WithPrincipal(t.Context(), access.Unrestricted("test")), func(e *access.Edit) error {
		return errors.Join(
			e.CreateUser(access.User{Name: "ana"}), e.GrantRole(access.Analyst, "ana"),
			e.CreateUser(access.User{Name: "bob"}), e.GrantRole(access.Analyst, "bob"),
			e.AlterLimits(access.Analyst, func(l *access.Limits) { *l = role }),
			e.AlterNetworkLimits(netip.MustParsePrefix("192.0.2.0/24"), func(l *access.Limits) { *l = network }))
	})
	if err != nil {
		t.Fatal(err)
	}

	meter := quota.NewMeter(func() time.Time { return *now })
	return func(user, address string) *quota.Account {
		rights := store.Policy().For(access.Principal{})
		if user != "" {
			rights, _ = store.Policy().ForName(user)
		}
		return meter.Account(rights, netip.MustParseAddr(address))
	}
}

func TestRequestsAndBytes(t *testing.T) {
	now := time.Unix(1e9, 0)
	account := accounts(t, &now, access.Limits{RequestsPerSecond: 2, BytesPerHour: 100},
		access.Limits{RequestsPerSecond: 3, BytesPerHour: 150})

	const inside, outside = "::ffff:192.0.2.1", "198.51.100.1"
	for i, step := range []struct {
		after         time.Duration
		user, address string
		bytes         int64 // 0 is a request
		refusal       string
	}{
		{0, "ana", inside, 0, ""},
		{0, "ana", inside, 0, ""},
		{0, "ana", inside, 0, `requests_per_second=2 for user "ana"`},
		{0, "bob", inside, 0, ""},
		{0, "bob", inside, 0, "requests_per_second=3 for network 192.0.2.0/24"},
		{0, "bob", outside, 0, ""},
		{time.Second / 2, "ana", inside, 0, ""},
		{0, "ana", outside, 0, "frees in 1s"},

		{0, "ana", inside, 100, ""},
		{20 * time.Minute, "ana", outside, 1, "frees in 40m0s"},
		{0, "bob", inside, 51, "bytes_per_hour=150 for network"},
		{0, "bob", inside, 50, ""},
		{0, "bob", inside, 51, `user "bob" on this node; the limit frees in 1h0m0s`},
		{40 * time.Minute, "ana", inside, 100, ""},
	} {
		now = now.Add(step.after)
		var err error
		if a := account(step.user, step.address); step.bytes == 0 {
			err = a.Request()
		} else {
			err = a.Send(step.bytes)
		}
		if (err == nil) != (step.refusal == "") || !strings.Contains(fmt.Sprint(err), step.refusal) {
			t.Errorf("step %d: %v, want %q", i, err, step.refusal)
		}
	}
}

func TestConcurrentQueries(t *testing.T) {
	account := accounts(t, &time.Time{}, access.Limits{ConcurrentQueries: 3}, access.Limits{})
	for range 2 {
		granted := make(chan *quota.Reservation, 50)
		var callers sync.WaitGroup
		for range cap(granted) {
			callers.Go(func() {
				if r, err := account("ana", "192.0.2.1").Reserve(); err == nil {
					granted <- r
				}
			})
		}
		callers.Wait()
		if close(granted); len(granted) != 3 {
			t.Fatalf("%d queries were admitted", len(granted))
		}

		for r := range granted {
			r.Release()
			r.Release()
		}
	}
}

func TestFailedSignInsLockNobodyOut(t *testing.T) {
	now := time.Unix(1e9, 0)
	account := accounts(t, &now, access.Limits{}, access.Limits{RequestsPerSecond: 1})

	if account("", "192.0.2.1").Request() != nil || account("", "192.0.2.1").Request() == nil {
		t.Error("the limit does not apply to anonymous requests")
	}
	if err := errors.Join(account("ana", "192.0.2.1").Request(), account("", "192.0.2.2").Request()); err != nil {
		t.Error(err)
	}
}
