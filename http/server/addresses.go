package server

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/platform"
)

// locator returns where the definition of a request is stored. It is false if that belongs to a missing table.
type locator func(*http.Request, *catalog.Snapshot) (catalog.Address, bool)

// definitionAddresses says, by path, what the ETag of a route stands for. A setting of a table needs no line if its
// path ends in its kind.
func definitionAddresses() map[string]locator {
	table := inPath("t", func(name string) catalog.Address { return catalog.Address{Name: name} })
	all := map[string]locator{
		"/v1/tables/{t}":                   table,
		"/v1/tables/{t}/attach":            table,
		"/v1/tables/{t}/mappings/{source}": documentOf(catalog.MappingKind),

		"/v1/users/{name}": inPath("name", access.UserAddress),
		"/v1/roles/{name}": inPath("name", access.RoleAddress),
		"/v1/sources/{source}": inPath("source", func(code string) catalog.Address {
			return catalog.Address{Kind: catalog.SourceKind, Name: code}
		}),
		"/v1/databases/{name}": inPath("name", func(name string) catalog.Address {
			return catalog.Address{Kind: catalog.DatabaseKind, Name: strings.ToLower(name)}
		}),

		"/v1/policies":                fixedAt(access.RowPoliciesAddress()),
		"/v1/policies/{table}/{name}": fixedAt(access.RowPoliciesAddress()),
		"/v1/masks":                   fixedAt(access.MasksAddress()),
		"/v1/masks/{table}/{column}":  fixedAt(access.MasksAddress()),
		"/v1/grants":                  fixedAt(access.PolicyAddress()),
		"/v1/grants/revoke":           fixedAt(access.PolicyAddress()),
		"/v1/limits":                  fixedAt(access.PolicyAddress()),
		"/v1/platform":                fixedAt(catalog.Address{Kind: catalog.PlatformKind, Name: platform.RecordName}),
		"/v1/quotas":                  fixedAt(catalog.Address{Kind: catalog.QuotaKind, List: true}),
		"/v1/sources":                 fixedAt(catalog.Address{Kind: catalog.SourceKind, List: true}),
	}
	all["/v1/sign-in"] = fixedAt(catalog.Address{Kind: catalog.SignInRulesKind, Name: access.SignInRulesName})
	for _, kind := range catalog.Kinds(catalog.TableScope, catalog.Rule) {
		all["/v1/tables/{t}/"+kind.Name] = documentOf(kind.Name)
	}
	return all
}

func fixedAt(address catalog.Address) locator {
	return func(*http.Request, *catalog.Snapshot) (catalog.Address, bool) { return address, true }
}

func inPath(name string, address func(string) catalog.Address) locator {
	return func(r *http.Request, _ *catalog.Snapshot) (catalog.Address, bool) {
		return address(r.PathValue(name)), true
	}
}

func documentOf(kind string) locator {
	return func(r *http.Request, snap *catalog.Snapshot) (catalog.Address, bool) {
		t, ok := snap.Table(r.PathValue("t"))
		if !ok {
			return catalog.Address{}, false
		}
		return catalog.Address{Kind: kind, Table: t.ID, Name: sourceOf(r)}, true
	}
}
