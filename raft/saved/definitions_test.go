package saved_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

type note struct{ Text string }

type fixture struct {
	saved.Definitions[note]
	t *testing.T
}

func newFixture(t *testing.T) fixture {
	f := fixture{saved.Definitions[note]{Kind: access.Endpoint, Access: access.NewStore(catalogtest.New())}, t}
	f.addUser("root", access.Administrator)
	f.addUser("ada", access.Analyst)
	f.addUser("bob")
	return f
}

func (f fixture) edit(fn func(*access.Edit) error) {
	f.t.Helper()
	f.want("", f.Access.Update(access.WithPrincipal(f.t.Context(), access.Unrestricted("")), fn))
}

func (f fixture) addUser(name string, roles ...string) {
	f.edit(func(e *access.Edit) error {
		return e.CreateUser(access.User{Name: name, PasswordHash: "x", Holdings: access.Holdings{Roles: roles}})
	})
}

func (f fixture) as(name string, only ...access.DefinitionRef) context.Context {
	u, _ := f.Access.Policy().User(name)
	p := u.Principal()
	p.Scope.Endpoints = only
	return access.WithPrincipal(f.t.Context(), p)
}

func (f fixture) want(code string, err error) {
	f.t.Helper()
	if e := errs.As(err); code == "" && err != nil || code != "" && (e == nil || e.Code != code) {
		f.t.Fatalf("got %v, want %q", err, code)
	}
}

func (f fixture) put(code, user, name, text string) saved.Definition[note] {
	f.t.Helper()
	d, _, err := f.Put(f.as(user), name, note{text}, saved.PutOptions{})
	f.want(code, err)
	return d
}

func (f fixture) get(code, user string, only ...access.DefinitionRef) {
	f.t.Helper()
	_, err := f.Get(f.as(user, only...), "n")
	f.want(code, err)
}

func (f fixture) grant(to string) {
	f.edit(func(e *access.Edit) error { return e.GrantDefinition(access.Endpoint, "N", to) })
}

func TestOwnersAndGrants(t *testing.T) {
	f := newFixture(t)
	ref := f.put("", "ada", "n", "1").DefinitionRef
	f.get("unknown-endpoint", "bob")
	f.get("unknown-endpoint", "root", ref) // ada could still rewrite it
	f.put("access-denied", "bob", "N", "2")
	f.want("unknown-endpoint", f.Delete(f.as("bob"), "n", saved.Precondition{}))

	f.grant("bob")
	f.get("", "bob", ref)
	f.get("", "root", ref)
	f.put("access-denied", "ada", "n", "2")
	f.want("access-denied", f.Delete(f.as("bob"), "n", saved.Precondition{}))

	amended, err := f.Amend(f.as("root"), "n", func(n *note) error { n.Text = "paused"; return nil })
	f.want("", err)
	if d := f.put("", "root", "n", "3"); amended.Owner.Name != "ada" || d.Owner.Name != "ada" || d.Version != 3 {
		t.Errorf("amended %+v, then replaced %+v", amended, d)
	}
	f.get("", "bob")
}

func TestNamesakesInheritNothing(t *testing.T) {
	f := newFixture(t)
	ref := f.put("", "ada", "n", "1").DefinitionRef
	f.grant("bob")
	f.want("", f.Delete(f.as("ada"), "n", saved.Precondition{}))
	d := f.put("", "ada", "n", "1")
	f.get("unknown-endpoint", "bob")
	f.get("unknown-endpoint", "ada", ref)

	join := func(e *access.Edit) error { return errors.Join(e.CreateRole("study"), e.GrantRole("study", "bob")) }
	f.edit(join)
	f.grant("study")
	f.get("", "bob")
	f.edit(func(e *access.Edit) error { return errors.Join(e.DropRole("study"), e.DropUser("ada"), join(e)) })
	f.addUser("ada", access.Analyst)
	f.get("unknown-endpoint", "bob")
	f.get("unknown-endpoint", "ada")
	if f.Access.Policy().For(d.Owner.Principal()).Active() {
		t.Error("a dropped owner has rights")
	}
}

func TestVersionsAndLimits(t *testing.T) {
	f := newFixture(t)
	first := f.put("", "ada", "n", "1")
	if again := f.put("", "ada", "n", "1"); again.Version != 1 {
		t.Errorf("a repetition made version %d", again.Version)
	}
	if level := f.Access.Catalog().Snapshot().Level(); level < catalog.LevelFailClosed {
		t.Errorf("level %d", level)
	}
	for _, code := range []string{"", "definition-changed"} {
		_, _, err := f.Put(f.as("ada"), "n", note{"2"}, saved.PutOptions{If: saved.Precondition{IfMatch: first.ETag()}})
		f.want(code, err)
	}
	_, _, err := f.Put(f.as("ada"), "n", note{}, saved.PutOptions{If: saved.Precondition{IfNoneMatch: "*"}})
	f.want("definition-exists", err)

	f.put("bad-name", "ada", "a.b", "")
	f.put("definition-too-large", "ada", "n", strings.Repeat("x", saved.MaxDefinitionBytes))
	for i := range saved.MaxDefinitionsPerOwner - 1 {
		f.put("", "ada", fmt.Sprint("n", i), "")
	}
	f.put("too-many-definitions", "ada", "more", "")
	f.put("", "ada", "n", "3")
}

func TestUnknownMemberFailsClosed(t *testing.T) {
	f := newFixture(t)
	later := saved.Definitions[map[string]int]{Kind: f.Kind, Access: f.Access}
	_, _, err := later.Put(f.as("ada"), "n", map[string]int{"restriction": 1}, saved.PutOptions{})
	f.want("", err)

	f.get("corrupt-definition", "ada")
	f.get("unknown-endpoint", "bob")
	f.put("corrupt-definition", "ada", "n", "")
	f.want("", f.Delete(f.as("ada"), "n", saved.Precondition{}))
}
