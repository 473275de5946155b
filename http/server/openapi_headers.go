package server

import (
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
)

// describeRequestHeaders lists the optional headers that a route reads.
func describeRequestHeaders(rt route) (params []object) {
	names := slices.Clone(rt.headers)
	if rt.method == http.MethodPost {
		names = append(names, "Idempotency-Key")
	}
	if rt.speaksTus() {
		names = append(names, "Tus-Resumable")
	}

	for _, name := range names {
		params = append(params, headerMeanings[name].describe(name, "header"))
	}
	return params
}

func describeResponseHeaders(rt route, status int) object {
	var names []string
	switch {
	case rt.speaksTus() && rt.method == http.MethodOptions:
		names = []string{"Tus-Resumable", "Tus-Version", "Tus-Extension", "Tus-Max-Size", "Tus-Checksum-Algorithm"}
	case rt.speaksTus():
		names = []string{"Tus-Resumable", "Location", "Upload-Offset", "Upload-Length", "Upload-Expires"}
	case rt.session && status == http.StatusOK:
		names = []string{
			api.SessionHeader, api.QueryIDHeader, api.CatalogIndexHeader, api.WarningHeader, api.CacheHeader,
		}
	case rt.versioned:
		names = []string{"ETag"}
	case slices.Contains(rt.headers, "Range"):
		names = []string{"ETag", "Content-Range"}
	}

	headers := object{}
	for _, name := range names {
		headers[name] = object{"schema": object{"type": "string"}}
	}
	return headers
}

// rangedResponses documents a result that supports Range and If-None-Match.
func rangedResponses() []response {
	return []response{
		{200, rowsBody(), "the rows"},
		{206, rowsBody(), "a range of bytes"},
		{206, rawBody("multipart/byteranges"), "several ranges"},
		{304, noBody(), "the client's copy is current"},
		{416, rawBody(problemMedia), "the range is not within the result"},
	}
}
