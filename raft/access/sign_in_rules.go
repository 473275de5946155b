package access

import (
	"context"
	"encoding/json"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// SignInRulesName is the name of the only record of catalog.SignInRulesKind.
const SignInRulesName = "platform"

// SignInRules say what the cluster demands of people who sign in. Tokens and certificates are exempt.
type SignInRules struct {
	Strict          bool `json:"strict"`                      // demands second factors, refuses common passwords
	SSOSecondFactor bool `json:"sso_second_factor,omitempty"` // the identity provider must report a second factor
}

// SignInRules returns the rules in force. A damaged record counts as the strictest.
func (s *Store) SignInRules() (rules SignInRules) {
	body, stored := s.catalog.Snapshot().Records(catalog.SignInRulesKind).Get(SignInRulesName)
	if stored && DecodeRecord(body, &rules) != nil {
		return SignInRules{Strict: true, SSOSecondFactor: true}
	}
	return rules
}

// SetSignInRules replaces the rules. It needs Administer.
func (s *Store) SetSignInRules(ctx context.Context, rules SignInRules) error {
	if err := s.Rights(ctx).Can(Administer); err != nil {
		return err
	}
	if rules.SSOSecondFactor && !rules.Strict {
		return errs.New(errs.Invalid, "bad-parameter", "only strict sign-in demands a second factor of single sign-on")
	}

	record := catalog.Record{Kind: catalog.SignInRulesKind, Name: SignInRulesName}
	if rules.Strict {
		body, _ := json.Marshal(rules) // booleans always encode
		record.Body = string(body)
	}
	return s.Write(ctx, &catalog.WriteRecords{Put: []catalog.Record{record}})
}
