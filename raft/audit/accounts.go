package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/storedjson"
)

const (
	accessKind    = catalog.AccessKind
	passwordField = "password_hash"
	factorField   = "second_factor"
)

// Watched returns the catalog for an access.Store. It logs every change to rules, definitions and credentials,
// whether it comes from SQL, the API or an identity provider.
func (l *Log) Watched() access.Catalog { return l.Watch(l.cfg.Catalog) }

// Watch is Watched for a caller with a catalog of its own. A nil Log watches nothing.
func (l *Log) Watch(cat access.Catalog) access.Catalog {
	if l == nil {
		return cat
	}
	return watched{cat, l}
}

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
			if e, ok := describeChange(policy, r, old); ok {
				w.log.Record(ctx, e, nil)
			}
		}
		w.log.commits.Flush()
	}
	return res, err
}

func describeChange(policy *access.Policy, r catalog.Record, old string) (e Entry, worthLogging bool) {
	if old == r.Body {
		return e, false
	}

	if k, _ := catalog.KindNamed(r.Kind); k.Class == catalog.Credential || k.Name == catalog.SessionKind {
		renewal := old != "" && r.Body != ""
		action := r.Kind + verbOf(old, r.Body)
		return Entry{Action: action, Object: r.Name, Detail: describeCredential(cmp.Or(r.Body, old))}, !renewal
	}

	key, after, isRule := recordRule(policy, r)
	oldKey, before, _ := recordRule(policy, catalog.Record{Kind: r.Kind, Name: r.Name, Body: old})
	if r.Body == "" { // only the body spells a definition's name
		key = oldKey
	}
	e = key.change(before, after)
	switch r.Kind {
	case catalog.AccessKind:
		e.Detail = readable(changedFields(old, r.Body))
	case catalog.QuotaKind:
		e.Detail = "max_storage_bytes=" + cmp.Or(r.Body, "none")
	}
	return e, isRule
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

// fieldsOf splits a record into its members. A second factor loses its secrets here, so no entry can hold them.
func fieldsOf(body string) map[string]json.RawMessage {
	fields := map[string]json.RawMessage{}
	if storedjson.Decode(body, &fields, "a rule") != nil { // the text may hold a secret, so only the damage is logged
		return map[string]json.RawMessage{"damaged": json.RawMessage("true")}
	}
	if factor := fields[factorField]; factor != nil {
		fields[factorField] = describeFactor(factor)
	}
	return fields
}

func describeFactor(stored json.RawMessage) json.RawMessage {
	var factor access.SecondFactor
	if access.DecodeRecord(string(stored), &factor) != nil {
		return json.RawMessage(`"damaged"`)
	}
	return fmt.Appendf(nil, `{"enrolled":%t,"generation":%d,"recovery_codes":%d}`,
		factor.Secret != "", factor.Generation, len(factor.Recovery))
}
