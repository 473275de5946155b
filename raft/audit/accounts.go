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

// Watched returns the catalog for an access.Store. It logs every change to users, roles, policies and credentials,
// whether it comes from SQL, the API or an identity provider.
func (l *Log) Watched() access.Catalog { return watched{l.cfg.Catalog, l} }

type watched struct {
	access.Catalog
	log *Log
}

func (w watched) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	before := w.Snapshot()
	res, err := w.Catalog.Propose(ctx, cmd)
	if write, ok := catalog.RecordsWritten(cmd); ok && err == nil {
		for _, r := range write.Put {
			old, _ := before.Records(r.Kind).Get(r.Name)
			if e, ok := describeChange(r, old); ok {
				w.log.Record(ctx, e, nil)
			}
		}
		w.log.queue.hurry()
	}
	return res, err
}

func describeChange(r catalog.Record, old string) (e Entry, worthLogging bool) {
	verb := " changed"
	switch {
	case old == r.Body:
		return e, false
	case old == "":
		verb = " created"
	case r.Body == "":
		verb = " removed"
	}

	switch r.Kind {
	case "access":
		noun, name, _ := strings.Cut(r.Name, "/")
		if noun == "rows" {
			noun = "row policy"
		}
		return Entry{Action: noun + verb, Object: name, Detail: changedFields(old, r.Body)}, noun != "secret"
	case catalog.DatabaseKind:
		return Entry{Action: r.Kind + verb, Object: r.Name}, true
	case catalog.QuotaKind:
		return Entry{Action: r.Kind + verb, Object: r.Name, Detail: "max_storage_bytes=" + cmp.Or(r.Body, "none")}, true
	case "token", "session":
		renewal := old != "" && r.Body != ""
		return Entry{Action: r.Kind + verb, Object: r.Name, Detail: describeCredential(cmp.Or(r.Body, old))}, !renewal
	}
	return e, false
}

// changedFields names the fields that differ. It gives the new value only of those that hold neither data nor secrets.
func changedFields(old, body string) string {
	before, after, either := fieldsOf(old), fieldsOf(body), fieldsOf(old)
	maps.Copy(either, after)

	var changes []string
	for _, name := range slices.Sorted(maps.Keys(either)) {
		if body == "" || name == "name" || slices.Equal(before[name], after[name]) {
			continue
		}
		switch name {
		case "id", "roles", "grants", "limits", "disabled", "table", "column", "to", "except":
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
