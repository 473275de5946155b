package access

import (
	"strings"

	"github.com/assaydb/assay/raft/catalog"
)

// CredentialChange is a change of what opens an existing account, or of the address that can reset it.
type CredentialChange struct{ Before, After *User }

// credentialChanges returns the changes that a command makes to the users of a policy.
func credentialChanges(before *Policy, cmd *catalog.WriteRecords) (all []CredentialChange) {
	for _, r := range cmd.Put {
		var next User
		isUser := r.Kind == recordKind && strings.HasPrefix(r.Name, "user/")
		if !isUser || r.Body == "" || DecodeRecord(r.Body, &next) != nil {
			continue
		}
		old, existed := before.User(next.Name)
		if change := (CredentialChange{old, &next}); existed && old.ID == next.ID && len(change.Facts()) > 0 {
			all = append(all, change)
		}
	}
	return all
}

// Facts says what has changed, as in "password changed". It quotes no value.
func (c CredentialChange) Facts() (facts []string) {
	compare := func(what, before, after string) {
		switch {
		case before == after:
		case before == "":
			facts = append(facts, what+" added")
		case after == "":
			facts = append(facts, what+" removed")
		default:
			facts = append(facts, what+" changed")
		}
	}
	compare("password", c.Before.PasswordHash, c.After.PasswordHash)
	compare("second factor", c.Before.SecondFactor.Secret, c.After.SecondFactor.Secret)
	compare("mail address", strings.ToLower(c.Before.Email), strings.ToLower(c.After.Email))
	compare("client certificate", c.Before.Certificate, c.After.Certificate)
	compare("single sign-on identity", c.Before.External, c.After.External)
	return facts
}
