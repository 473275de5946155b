package access_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func root(t *testing.T) context.Context {
	return access.WithPrincipal(t.Context(), access.Unrestricted("token"))
}

func update(t *testing.T, s *access.Store, edits ...func(*access.Edit) error) {
	t.Helper()
	for _, edit := range edits {
		if err := s.Update(root(t), edit); err != nil {
			t.Fatal(err)
		}
	}
}

func create(name string, roles ...string) func(*access.Edit) error {
	return func(e *access.Edit) error {
		return e.CreateUser(access.User{
			Name: name, PasswordHash: "hash", Holdings: access.Holdings{Roles: roles},
			Attributes: map[string][]string{"source": {"H1", "H2"}},
		})
	}
}

func drop(name string) func(*access.Edit) error {
	return func(e *access.Edit) error { return e.DropUser(name) }
}

func principal(s *access.Store, name string) access.Principal {
	u, _ := s.Policy().User(name)
	return u.Principal()
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if e := errs.As(err); e == nil || e.Code != code {
		t.Errorf("got %v, want %s", err, code)
	}
}

// An edit that another node overtakes is checked again.
func TestRacingEdits(t *testing.T) {
	log := catalogtest.New()
	here, there := access.NewStore(log), access.NewStore(log)
	race := func(ctx context.Context, loser, winner func(*access.Edit) error) error {
		return here.Update(ctx, func(e *access.Edit) error {
			if winner != nil {
				update(t, there, winner)
				winner = nil
			}
			return loser(e)
		})
	}

	wantCode(t, race(t.Context(), create("eve", "administrator"), create("a", "administrator")), "access-denied")
	if err := race(root(t), create("b", "administrator"), create("c", "administrator")); err != nil {
		t.Fatal(err)
	}
	wantCode(t, race(access.WithPrincipal(t.Context(), principal(here, "c")), create("d"), drop("c")), "access-denied")
	wantCode(t, race(root(t), drop("a"), drop("b")), "last-administrator")
	if users := there.Policy().Users(); len(users) != 1 || users[0].Name != "a" {
		t.Errorf("users: %v", users)
	}
}

func TestRecreatedUserIsAnother(t *testing.T) {
	s := access.NewStore(catalogtest.New())
	update(t, s, create("ana", access.Analyst))
	old := principal(s, "ana")
	update(t, s, drop("ana"), create("ana", access.Analyst))
	for _, p := range []access.Principal{old, {Name: "ana"}, {Roles: []string{access.Analyst}}, access.Open("ana")} {
		if r := s.Policy().For(p); r.Active() || r.Can(access.Select) == nil {
			t.Errorf("%+v has rights", p)
		}
	}
}

func TestScopesOnlyNarrow(t *testing.T) {
	s := access.NewStore(catalogtest.New())
	update(t, s, create("root", access.Administrator), create("clinic", access.Hospital))
	labs := &schema.Table{ID: 1, Name: "labs", Columns: []schema.Column{{ID: 1, Name: "crp"}}}
	update(t, s, func(e *access.Edit) error {
		e.GrantOwnRows(labs)
		return nil
	})
	for _, c := range []struct {
		user  string
		scope access.Scope
		want  string
	}{
		{"root", access.Scope{}, "administer metrics whole load-H1 see-H1 load-H3 see-H3 "},
		{"root", access.Scope{Rights: []access.Right{access.Metrics}}, "metrics "},
		{"root", access.Scope{Rights: []access.Right{access.Select}}, "whole see-H1 see-H3 "},
		{"root", access.Scope{Tables: []string{"other"}}, ""},
		{"root", access.Scope{Tables: []string{"LABS"}, Sources: []string{"H3"}}, "load-H3 see-H3 "},
		{"clinic", access.Scope{Rights: access.AllRights()}, "load-H1 see-H1 "},
		{"clinic", access.Scope{Sources: []string{"H3"}}, ""},
	} {
		p := principal(s, c.user)
		p.Scope = c.scope
		r, got := s.Policy().For(p), ""
		add := func(what string, allowed bool) {
			if allowed {
				got += what + " "
			}
		}
		add("administer", r.Can(access.Administer) == nil)
		add("metrics", r.CanAny(access.Metrics) == nil)
		add("whole", r.Table(labs).Whole())
		for _, source := range []string{"H1", "H3"} {
			add("load-"+source, r.CanLoad(labs, "", source) == nil)
			add("see-"+source, r.SeesDelivery(labs, source))
		}
		if got != c.want {
			t.Errorf("%s with %v: %q", c.user, c.scope, got)
		}
	}
}

func TestLimitsCombine(t *testing.T) {
	s := access.NewStore(catalogtest.New())
	set := func(name string, to access.Limits) func(*access.Edit) error {
		return func(e *access.Edit) error { return e.AlterLimits(name, func(l *access.Limits) { *l = to }) }
	}
	update(t, s, create("ana", access.Analyst, access.Auditor), create("root", access.Analyst, access.Administrator),
		set(access.Analyst, access.Limits{RowsPerHour: 5, Networks: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}}),
		set(access.Auditor, access.Limits{RowsPerHour: 9, BytesPerHour: 7}), set("ana", access.Limits{BytesPerHour: 1}))

	ana, loopback := s.Policy().For(principal(s, "ana")), netip.IPv6Loopback()
	if got := fmt.Sprint(ana.Limits()); got != "{0 0 9 1 [10.0.0.0/8] 0 0 0 false}" {
		t.Error(got)
	}
	wantCode(t, ana.AllowsAddress(loopback), "access-denied")
	if err := errors.Join(ana.AllowsAddress(netip.MustParseAddr("::ffff:10.1.2.3")),
		s.Policy().For(principal(s, "root")).AllowsAddress(loopback)); err != nil {
		t.Error(err)
	}
}

func TestDamagedPolicyDenies(t *testing.T) {
	s := access.NewStore(catalogtest.New())
	update(t, s, create("ana", access.Analyst))
	damage := &catalog.WriteRecords{Put: []catalog.Record{{Kind: "access", Name: "mask/labs/crp/", Body: "{"}}}
	if err := s.Write(t.Context(), damage); err != nil {
		t.Fatal(err)
	}
	wantCode(t, s.Policy().For(principal(s, "ana")).Can(access.Select), "access-denied")
}

// A later release may store a restriction as a new kind of record, or as a new member at any depth.
func TestUnknownRuleDeniesAndIsKept(t *testing.T) {
	for name, body := range map[string]string{
		"threshold/labs": `{"min":5}`,
		"lockdown":       `true`,
		"user/ada":       `{"id":"x","name":"ada","limits":{"bytes_per_month":5}}`,
		"role/study":     `{"name":"study","grants":[{"right":"select","until":"2027-01-01"}]}`,
		"rows/labs/p":    `{"name":"p","table":{"id":1,"name":"labs"},"weekdays_only":true}`,
	} {
		t.Run(name, func(t *testing.T) {
			s := access.NewStore(catalogtest.New())
			update(t, s, create("ana", access.Analyst))
			write := func(name, body string) {
				put := []catalog.Record{{Kind: "access", Name: name, Body: body}}
				if err := s.Write(t.Context(), &catalog.WriteRecords{Put: put}); err != nil {
					t.Fatal(err)
				}
			}
			read := func() error { return s.Policy().For(principal(s, "ana")).Can(access.Select) }

			write(name, body)
			wantCode(t, read(), "access-denied")
			write("role/other", `{"name":"other"}`) // the next version reuses decoded records
			wantCode(t, read(), "access-denied")
			wantCode(t, s.Update(root(t), drop("ada")), "corrupt-policy")

			write(name, "")
			if err := read(); err != nil {
				t.Error(err)
			}
		})
	}
}
