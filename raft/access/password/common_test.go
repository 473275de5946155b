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
			if password.IsCommon(plain) != want {
				t.Errorf("%q is common: %t", plain, !want)
			}
		}
	}
}
