package study

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// Rules hold for all studies of a platform.
type Rules struct {
	// RequireConsent gives all studies, also the running ones, only the rows of hospitals that have consented.
	RequireConsent bool `json:"require_consent"`
}

const rulesName = "platform"

// RulesOf returns the platform's rules.
func RulesOf(snap *catalog.Snapshot) Rules {
	_, stored := snap.Records(catalog.StudyRulesKind).Get(rulesName)
	return Rules{RequireConsent: stored}
}

// SetRules replaces them. A steward can make them stricter, and only an administrator can undo that.
func (s Studies) SetRules(ctx context.Context, rules Rules) error {
	return s.Access.Update(ctx, func(e *access.Edit) error {
		put, needed := catalog.Record{Kind: catalog.StudyRulesKind, Name: rulesName}, access.Administer
		if rules.RequireConsent {
			put.Body, needed = marshal(rules), access.Manage
		}
		e.PutRecords(put)
		if err := e.Actor().Can(needed); err != nil || !rules.RequireConsent {
			return err
		}
		return changeApproved(e, (*record).lacksConsentRule, (*change).demandConsent)
	})
}

func (r *record) lacksConsentRule() bool {
	return !r.Approved.NeedsConsent && time.Now().Before(r.Approved.end())
}

func (c *change) demandConsent() error {
	c.Approved.NeedsConsent = true
	return nil
}

// changeApproved changes the approved studies that pass a test. The caller has checked the actor's right.
func changeApproved(e *access.Edit, test func(*record) bool, fn func(*change) error) error {
	e.ForStudy()
	for name := range e.Snapshot().Records(catalog.StudyKind).Prefix("") {
		r, err := load(e.Snapshot(), name)
		if err == nil && r.Approved != nil && test(r) {
			err = changeIn(e, e.Actor(), name, fn)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
