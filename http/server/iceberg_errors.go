package server

import (
	"cmp"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// icebergRefusals answers the rest of the Iceberg specification, in its error model. These routes offer nothing, so
// they are not in the OpenAPI document.
func icebergRefusals() []route {
	refusal := func(method, path, id string, handle handlerFunc) route {
		return route{
			method: method, path: icebergPrefix + path, handle: handle,
			id: id, tag: "iceberg", summary: "Refuse what the Iceberg REST catalog does not offer",
			rule: gate.SignedIn, audit: trail.Refusals,
			secret:    true, // so that an Idempotency-Key is not recorded
			request:   noBody(),
			responses: []response{{400, jsonBody[api.IcebergFailure](), "the refusal"}},
		}
	}

	tokens := refusal("POST", "/v1/oauth/tokens", "getIcebergToken", refuseIcebergToken)
	tokens.anonymous, tokens.rule = true, gate.Anybody
	all := []route{tokens, refusal("GET", "/*", "readIcebergCatalog", refuseIcebergRead)}
	for _, method := range []string{"POST", "PUT", "PATCH", "DELETE"} {
		all = append(all, refusal(method, "/*", "changeIcebergCatalog", refuseIcebergWrite))
	}
	return all
}

// refuseIcebergRead covers views, credentials and scan plans, for which 404 is what a client expects.
func refuseIcebergRead(_ http.ResponseWriter, r *http.Request) error {
	return errs.New(errs.NotFound, errcode.NoRoute, "no endpoint at %q", r.URL.Path).
		WithHint("the catalog's URI ends in %s, and %[1]s/v1/config lists its endpoints", icebergPrefix)
}

func refuseIcebergWrite(http.ResponseWriter, *http.Request) error {
	return errs.New(errs.Denied, "catalog-read-only", "this Iceberg catalog is read-only").
		WithHint("change tables and rows in Assay itself")
}

// refuseIcebergToken answers in the form of RFC 6749, section 5.2. The specification has deprecated the endpoint.
func refuseIcebergToken(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, http.StatusBadRequest, map[string]string{
		"error":             "unsupported_grant_type",
		"error_description": "set the catalog's token, not a credential; assay token create makes one",
	})
}

// writeIcebergError is problem.Write in Iceberg's error model.
func writeIcebergError(w http.ResponseWriter, err error) int {
	p := problem.Prepare(w, err)
	byCode := map[string]string{
		"unknown-table":    "NoSuchTableException",
		"unknown-database": "NoSuchNamespaceException",
	}
	byStatus := map[int]string{
		http.StatusBadRequest:         "BadRequestException",
		http.StatusUnauthorized:       "NotAuthorizedException",
		http.StatusForbidden:          "ForbiddenException",
		http.StatusNotFound:           "NotFoundException",
		http.StatusServiceUnavailable: "ServiceUnavailableException",
	}

	failure := api.IcebergFailure{Error: api.IcebergError{
		Message: problemText(p), Type: cmp.Or(byCode[p.Code], byStatus[p.Status], "RESTException"), Code: p.Status,
	}}
	writeJSON(w, p.Status, failure) //nolint:errcheck // the client has disconnected
	return p.Status
}

// problemText returns a problem as one line.
func problemText(p api.Problem) string {
	if p.Hint == "" {
		return p.Detail
	}
	return p.Detail + "; " + p.Hint
}
