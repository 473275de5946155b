package onetime_test

import (
	"fmt"
	"os/exec"
	"testing"
	"time"

	"github.com/assaydb/assay/http/auth/onetime"
	"github.com/assaydb/assay/storage/testtier"
)

// The SHA-1 rows of RFC 6238, appendix B. A code of six digits is the end of the RFC's eight.
func TestVectorsOfTheRFC(t *testing.T) {
	const secret = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ" // 12345678901234567890
	for seconds, code := range map[int64]string{
		59: "94287082", 1111111109: "07081804", 1111111111: "14050471",
		1234567890: "89005924", 2000000000: "69279037", 20000000000: "65353130",
	} {
		for offset, want := range map[int64]bool{-90: false, -30: true, 0: true, 30: true, 60: false} {
			step, ok := onetime.Match(secret, code[2:5]+" "+code[5:], time.Unix(seconds+offset, 0))
			if ok != want || ok && step != seconds/30 {
				t.Errorf("at %d%+d: step %d, %t", seconds, offset, step, ok)
			}
		}
	}
}

func TestCodesOfOathtool(t *testing.T) {
	testtier.Integration(t, "runs oathtool")
	if _, err := exec.LookPath("oathtool"); err != nil {
		t.Skip("needs oathtool")
	}
	for i := range int64(20) {
		key, err := onetime.NewKey("ada")
		if err != nil {
			t.Fatal(err)
		}
		seconds := 1_800_000_000 + i*99_999_989
		for secret, want := range map[string]bool{key.Secret: true, key.Secret[:16]: false} {
			code, err := exec.Command("oathtool", "--totp", "-b", "-N", fmt.Sprint("@", seconds), secret).Output()
			if _, ok := onetime.Match(secret, string(code), time.Unix(seconds, 0)); err != nil || ok != want {
				t.Errorf("%s at %d: %q matches: %t, %v", secret, seconds, code, ok, err)
			}
		}
	}
}
