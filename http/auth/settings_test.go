package auth_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/auth/sso"
	"github.com/assaydb/assay/raft/catalog"
)

func TestTokenMaxReachesEarlierTokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, auth.Config{})
		ada := r.user("ada")
		earlier := r.token(ada, auth.TokenSpec{})

		var err error
		r.Service, err = auth.New(auth.Config{Catalog: r.log, Store: r.Store(), TokenMax: time.Hour})
		must(t, err)
		_, _, err = r.CreateToken(r.as(ada), auth.TokenSpec{Lifetime: 2 * time.Hour})
		wantCode(t, err, "bad-expiry")

		r.verify(earlier, remote, "")
		time.Sleep(time.Hour)
		r.verify(earlier, remote, "bad-token")
	})
}

func TestSingleSignOnKeepsTheFormatLevel(t *testing.T) {
	r := newRig(t, auth.Config{})
	r.user("root")
	for _, role := range []string{"Analyst", "steward"} {
		id, err := r.AdmitExternal(t.Context(), &sso.Person{Subject: "i 1", Name: "m", Roles: []string{role}}, remote)
		must(t, err)
		r.token(id, auth.TokenSpec{})
	}
	if level := r.log.Snapshot().Level(); level != catalog.LevelUsers {
		t.Errorf("the level is %d", level)
	}
}
