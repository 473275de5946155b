package server

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/remedy"
	"github.com/labstack/echo/v4"
)

// newRouter matches paths to routes. It is the only use of echo; handlers are plain net/http functions.
func newRouter(routes []route, wrap func(route) http.Handler) http.Handler {
	e := echo.New()
	e.HideBanner, e.HidePort = true, true
	e.IPExtractor = echo.ExtractIPDirect() // forwarded headers can be forged by anyone
	e.HTTPErrorHandler = func(err error, c echo.Context) {
		writeUnrouted(c.Response(), c.Request(), unmatched(err, c.Request()))
	}
	for _, rt := range routes {
		if err := rt.validate(); err != nil {
			panic(fmt.Sprintf("BUG: route %s %s: %v", rt.method, rt.path, err))
		}

		h := wrap(rt)
		serve := func(c echo.Context) error {
			r := c.Request()
			for _, name := range c.ParamNames() {
				r.SetPathValue(name, pathValue(r, c.Param(name)))
			}
			h.ServeHTTP(c.Response(), r)
			return nil
		}
		e.Add(rt.method, echoPath(rt.path), serve)
		if rt.method == http.MethodGet {
			e.Add(http.MethodHead, echoPath(rt.path), serve) // net/http drops the body
		}
	}
	return e
}

// pathValue unescapes a path component. When a request has a raw path, echo matches against it, so that an escaped
// slash stays inside its component, and returns the components still escaped.
func pathValue(r *http.Request, sent string) string {
	if r.URL.RawPath == "" {
		return sent
	}
	if plain, err := url.PathUnescape(sent); err == nil {
		return plain
	}
	return sent
}

// echoPath turns /v1/tables/{t} into /v1/tables/:t.
func echoPath(path string) string {
	return strings.NewReplacer("{", ":", "}", "").Replace(path)
}

func unmatched(err error, r *http.Request) error {
	if he, ok := err.(*echo.HTTPError); ok { //nolint:errorlint // echo returns its own sentinel unwrapped
		switch he.Code {
		case http.StatusNotFound:
			e := errs.New(errs.NotFound, errcode.NoRoute, "no endpoint at %q", r.URL.Path)
			// curl -T adds the file's name to a URL that ends with a slash.
			if parts := strings.Split(r.URL.Path, "/"); r.Method == http.MethodPut && isBelowTable(parts) {
				load := strings.Join(parts[:4], "/") + "/load"
				return e.WithHint("to load a file, send it to %s", load).Suggest(load)
			}
			if short := strings.TrimRight(r.URL.Path, "/"); short != r.URL.Path && short != "" {
				return e.WithHint("remove the trailing slash").Suggest(short)
			}
			return e.WithHint("see /v1/openapi.json for the list of endpoints")
		case http.StatusMethodNotAllowed:
			return methodError{r.Method, r.URL.Path}
		}
	}
	return err
}

// isBelowTable reports whether a split path is /v1/tables/TABLE/NAME or /v1/tables/TABLE/load/NAME.
func isBelowTable(parts []string) bool {
	return len(parts) > 4 && parts[1] == "v1" && parts[2] == "tables" && (len(parts) == 5 || parts[4] == "load")
}

// writeUnrouted responds to a path or method that matches no route.
func writeUnrouted(w http.ResponseWriter, r *http.Request, err error) {
	if method, ok := errors.AsType[methodError](err); ok {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusMethodNotAllowed)
		p := api.Problem{
			Type:   "about:blank",
			Title:  http.StatusText(http.StatusMethodNotAllowed),
			Status: http.StatusMethodNotAllowed,
			Code:   "method-not-allowed",
			Detail: method.Error(),
		}
		p.Hint, p.Docs = remedy.For(p.Code), api.ErrorDocs(p.Code)
		w.Write(append(api.MustMarshal(p), '\n')) //nolint:errcheck // the client has disconnected
		return
	}
	problem.Write(w, err)
}

// methodError is a 405, which no errs.Kind maps to.
type methodError struct{ method, path string }

func (e methodError) Error() string { return e.path + " does not support " + e.method }
