package auth

import (
	"context"

	"github.com/assaydb/assay/raft/audit"
)

// AuditLog returns the node's audit log, which may be nil.
func (s *Service) AuditLog() *audit.Log { return s.cfg.AuditLog }

func (id Identity) auditClient() audit.Client {
	c := audit.Client{Method: string(id.Method), Credential: id.Session, Protocol: "http"}
	if id.Method == APIToken && id.Session == "" {
		c.Credential = id.Proof
	}
	if id.Origin.Address.IsValid() {
		c.Address = id.Origin.Address.String()
	}
	return c
}

// recordSignIn logs a check of credentials. A claimed name that is no user's is left out: it may be a password that was
// typed into the wrong field.
func (s *Service) recordSignIn(ctx context.Context, claimed, id Identity, err error) {
	if !s.AuditLog().Active() {
		return
	}

	if err != nil {
		id = Identity{Method: claimed.Method, Proof: claimed.Proof, Origin: claimed.Origin}
		if user, ok := s.cfg.Store.Policy().User(claimed.Name); ok {
			id.Name = user.Name
		}
	}
	if id.Session == "" { // a session's sign-in was logged when it began
		s.AuditLog().RecordRepeating(ctx, audit.Entry{Action: "sign in", User: id.Name, Client: id.auditClient()}, err)
	}
}
