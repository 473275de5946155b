package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

const (
	accessKind    = "access"
	passwordField = "password_hash"
)

// Watched returns the catalog for an access.Store. It logs every change to users, roles, policies and credentials,
// whether it comes from SQL, the API or an identity provider.
func (l *Log) Watched() access.Catalog { return watched{l.cfg.Catalog, l} }

type watched struct {
	access.Catalog
	log *Log
}

func (w watched) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	before := w.Snapshot()
	policy := w.log.policies.Policy(before)
	res, err := w.Catalog.Propose(ctx, cmd)
	if write, ok := catalog.RecordsWritten(cmd); ok && err == nil {
		for _, r := range write.Put {
			old, stored := before.Records(r.Kind).Get(r.Name)
			if !stored && r.Kind == accessKind {
				old = builtinRoles(policy)[r.Name]
			}
			if e, ok := describeChange(r, old); ok {
				w.log.Record(ctx, e, nil)
			}
		}
		w.log.queue.hurry()
	}
	return res, err
}

func describeChange(r catalog.Record, old string) (e Entry, worthLogging bool) {
	if old == r.Body {
		return e, false
	}

	action := r.Kind + verbOf(old, r.Body)
	switch r.Kind {
	case accessKind:
		key, isRule := accessRule(r.Name)
		e = key.change(ruleText(old), ruleText(r.Body))
		e.Detail = readable(changedFields(old, r.Body))
		return e, isRule
	case access.TokenKind, "session":
		renewal := old != "" && r.Body != ""
		return Entry{Action: action, Object: r.Name, Detail: describeCredential(cmp.Or(r.Body, old))}, !renewal
	case catalog.DatabaseKind:
		return Entry{Action: action, Object: r.Name}, true
	case catalog.QuotaKind:
		return Entry{Action: action, Object: r.Name, Detail: "max_storage_bytes=" + cmp.Or(r.Body, "none")}, true
	}
	return e, false
}

// changedFields names the fields that differ. It gives their new values, except for the password.
func changedFields(old, body string) string {
	before, after, either := fieldsOf(old), fieldsOf(body), fieldsOf(old)
	maps.Copy(either, after)

	var changes []string
	for _, name := range slices.Sorted(maps.Keys(either)) {
		if body == "" || name == "name" || slices.Equal(before[name], after[name]) {
			continue
		}
		if name != passwordField {
			name += "=" + cmp.Or(string(after[name]), "none")
		}
		changes = append(changes, name)
	}
	return strings.Join(changes, " ")
}

func describeCredential(body string) string {
	credential := fieldsOf(body)
	identity := fieldsOf(string(credential["identity"]))
	return "user=" + string(identity["name"]) + " scope=" + cmp.Or(string(identity["scope"]), "all") +
		" expires=" + string(credential["expires"])
}

func fieldsOf(body string) map[string]json.RawMessage {
	fields := map[string]json.RawMessage{}
	json.Unmarshal([]byte(body), &fields) //nolint:errcheck // an absent record has no fields
	return fields
}
