package password_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/access/password"
)

func TestHashAndVerify(t *testing.T) {
	const plain = "grüne Äpfel"
	hash, err := password.Hash(t.Context(), plain)
	if again, _ := password.Hash(t.Context(), plain); err != nil || again == hash {
		t.Fatalf("no salted hash: %q, %v", hash, err)
	}
	if ok, err := password.Verify(t.Context(), hash, plain); !ok {
		t.Errorf("the password does not match: %v", err)
	}

	for hash, guess := range map[string]string{
		hash: "grune Apfel", "": "", hash[:strings.LastIndex(hash, "$")+1]: plain,
		strings.Replace(hash, "t=2", "t=0", 1): plain,
	} {
		if ok, err := password.Verify(t.Context(), hash, guess); ok || err != nil {
			t.Errorf("%q matches %q: %v", guess, hash, err)
		}
	}
}
