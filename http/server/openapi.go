package server

import (
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/jsonschema"
)

// withOpenAPI adds a route for the OpenAPI document of the given routes, including the new one.
func withOpenAPI(routes []route, version string) []route {
	routes = append(routes, route{
		method: "GET", path: "/v1/openapi.json",
		id: "getOpenAPI", tag: "cluster", summary: "Get this document",
		responses: okJSON("an OpenAPI 3.1 document"),
		handle: func(w http.ResponseWriter, _ *http.Request) error {
			return writeJSON(w, http.StatusOK, openAPI(routes, version))
		},
	})
	return routes
}

type object = map[string]any

func openAPI(routes []route, version string) object {
	if version == "" {
		version = "unknown"
	}

	schemas := jsonschema.Components{}
	failure := object{problemMedia: describeContent(problemMedia, nil, schemas)}
	schemas["Problem"]["required"] = []string{"type", "title", "status", "detail", "code"}

	paths := object{}
	for _, rt := range routes {
		item, _ := paths[rt.path].(object)
		if item == nil {
			item = object{}
			paths[rt.path] = item
		}
		item[strings.ToLower(rt.method)] = describeOperation(rt, schemas)
	}

	return object{
		"openapi":  "3.1.0",
		"info":     object{"title": "Assay", "version": version, "summary": "Land CSVs, query them with SQL."},
		"security": []object{{"bearer": []string{}}, {"basic": []string{}}, {"session": []string{}}, {}},
		"paths":    paths,
		"components": object{
			"securitySchemes": object{
				"bearer":  object{"type": "http", "scheme": "bearer"},
				"basic":   object{"type": "http", "scheme": "basic"},
				"session": object{"type": "apiKey", "in": "cookie", "name": auth.SessionCookie},
			},
			"schemas": schemas,
			"responses": object{"Problem": object{
				"description": "problem details (RFC 9457)",
				"content":     failure,
			}},
		},
	}
}

// describeContent describes a body. value has the type of its JSON form, or is nil for an open-ended object.
func describeContent(media string, value any, schemas jsonschema.Components) object {
	switch {
	case media == problemMedia:
		value = api.Problem{}
	case strings.HasPrefix(media, "text/") || media == sqlMedia:
		value = ""
	case media != jsonMedia:
		return object{} // raw bytes
	case value == nil:
		value = object{}
	}
	return object{"schema": schemas.Of(value)}
}

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

func describeOperation(rt route, schemas jsonschema.Components) object {
	params := describeRequestHeaders(rt)
	for _, m := range pathParameter.FindAllStringSubmatch(rt.path, -1) {
		params = append(params, object{
			"name":     m[1],
			"in":       "path",
			"required": true,
			"schema":   object{"type": "string"},
		})
	}

	for _, name := range rt.params {
		p := object{"name": name, "in": "query", "schema": object{"type": "string"}}
		if name == "param_" {
			p = object{
				"name":        "params",
				"in":          "query",
				"description": "param_NAME is the value of :NAME in the statement",
				"style":       "form",
				"explode":     true,
				"schema":      object{"type": "object", "additionalProperties": object{"type": "string"}},
			}
		}
		params = append(params, p)
	}

	if rt.session {
		for _, p := range []object{
			{"name": api.SessionHeader, "in": "header"}, {"name": sessionCookie, "in": "cookie"},
		} {
			p["description"], p["schema"] = "the session most recently returned; the header overrides the cookie",
				object{"type": "string"}
			params = append(params, p)
		}
	}

	op := object{
		"operationId": rt.id,
		"summary":     rt.summary,
		"tags":        []string{rt.tag},
		"responses":   describeResponses(rt, schemas),
	}
	if len(params) > 0 {
		op["parameters"] = params
	}
	if len(rt.accepts) > 0 {
		content := object{}
		for _, media := range rt.accepts {
			content[media] = describeContent(media, rt.input, schemas)
		}
		op["requestBody"] = object{"content": content}
	}

	if rt.public || rt.anonymous {
		op["security"] = []object{{}}
	}
	return op
}

func describeResponses(rt route, schemas jsonschema.Components) object {
	out := object{"default": object{"$ref": "#/components/responses/Problem"}}
	for _, a := range rt.responses {
		content := object{}
		for _, b := range rt.responses {
			if b.status == a.status && b.media != "" {
				content[b.media] = describeContent(b.media, rt.output, schemas)
			}
		}

		if rt.readable {
			content["text/plain"] = describeContent("text/plain", nil, schemas)
		}

		r := object{"description": a.description}
		if len(content) > 0 {
			r["content"] = content
		}
		if headers := describeResponseHeaders(rt, a.status); len(headers) > 0 {
			r["headers"] = headers
		}
		out[strconv.Itoa(a.status)] = r
	}
	return out
}
