package password_test

import (
	"testing"

	"github.com/assaydb/assay/raft/access/password"
)

func TestCommonPasswords(t *testing.T) {
	for want, list := range map[bool][]string{
		true:  {"password", "P@ssw0rd2027!", "12345678", "01.02.1984", "qwertyuiop", "aaaaaaaa", "Hospital1", "iloveyou", "Summer2027", "adminadmin", "1q2w3e4r"},
		false: {"correct horse", "staple battery", "x7Gq-2mLp", "зелёная лошадь", "password for my otter"},
	} {
		for _, plain := range list {
			if password.IsCommon(plain, "ada") != want {
				t.Errorf("%q is common: %t", plain, !want)
			}
		}
	}
}

func TestUserNameIsCommon(t *testing.T) {
	for _, c := range []struct {
		plain, name string
		want        bool
	}{
		{"ward.seven", "ward.seven", true},
		{"WardSeven2027!", "ward.seven", true},
		{"w@rds3ven", "Ward_Seven", true},
		{"ward.seven", "ward.seven@example.org", true},
		{"ward.seven@example.org", "ward.seven@example.org", true},
		{"H0042H0042", "H0042", true},
		{"ward.seven", "ada", false},
		{"ward seven has an otter", "ward.seven", false},
		{"x7Gq-2mLp", "0042", false},
	} {
		if got := password.IsCommon(c.plain, c.name); got != c.want {
			t.Errorf("%q of the user %q is common: %t", c.plain, c.name, got)
		}
	}
}
