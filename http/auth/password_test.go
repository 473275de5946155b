package auth

import (
	"testing"

	"github.com/assaydb/assay/raft/access/password"
)

func TestOnlyCorrectPasswordsAreRemembered(t *testing.T) {
	hash, err := password.Hash(t.Context(), "correct horse")
	if err != nil {
		t.Fatal(err)
	}

	var p passwordChecker
	for plain, want := range map[string]bool{"correct horse": true, "wrong horse": false} {
		before := p.remembers(hash, plain)
		err := p.check(t.Context(), hash, plain, Origin{})
		if before || (err == nil) != want || p.remembers(hash, plain) != want || p.remembers("new hash", plain) {
			t.Errorf("%s: %v", plain, err)
		}
	}
}
