package server

import (
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/accounts"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// accountHandlers mounts the handlers of package accounts, and is their accounts.Host.
type accountHandlers struct{ *Server }

func (h accountHandlers) routes() (routes []route) {
	handlers := accounts.Handlers{
		Auth: h.deps.Auth, OIDC: h.deps.OIDC, Snapshot: h.deps.Catalog.Snapshot, PublicURL: h.cfg.PublicURL, Host: h,
	}
	for _, a := range handlers.Routes() {
		rt := route{
			method: a.Method, path: a.Path, params: a.Params,
			id: a.ID, tag: "access", summary: a.Summary,
			anonymous: a.Callers == accounts.Anybody, secret: a.Secret,
			handle:    func(w http.ResponseWriter, r *http.Request) error { return h.serve(a, w, r) },
			responses: []response{{a.Status, jsonMedia, http.StatusText(a.Status)}},
		}
		switch {
		case a.List != nil:
			rt.params = pageParams(a.Params...)
		case a.Status >= http.StatusNoContent:
			rt.responses[0].media = ""
		case a.Page != nil:
			rt.responses[0].media = "text/html"
		}
		if rt.rule = gate.Anybody; a.Callers == accounts.Administrators {
			rt.rule = gate.Needs(access.Administer)
		}
		if a.Body {
			rt.accepts = []string{jsonMedia}
		}
		routes = append(routes, rt)
	}
	return routes
}

func (h accountHandlers) serve(a accounts.Route, w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	switch {
	case a.Page != nil:
		return a.Page(w, r)
	case a.List != nil:
		return writePage(w, r, slices.Values(a.List(r)),
			func(item accounts.Item) string { return item.Key }, func(item accounts.Item) any { return item.View })
	}

	body, err := a.Call(w, r)
	switch forwarded := stateOf(r).status != 0; {
	case err != nil || forwarded:
		return err
	case body == nil:
		w.WriteHeader(a.Status)
		return nil
	}
	return writeJSON(w, a.Status, body)
}

// ReadJSON accepts only small bodies from anonymous callers.
func (accountHandlers) ReadJSON(r *http.Request, into any) error {
	if stateOf(r).identity.Method != "" {
		return hintFields(readJSON(r, into), into)
	}
	body, err := readBody(r, maxAnonymousBytes)
	if err != nil {
		return err
	}
	return hintFields(decodeJSON(body, into), into)
}

// hintFields adds the fields of a request, which is a pointer to a struct, to the error of decoding it.
func hintFields(err error, request any) error {
	e := errs.As(err)
	if e == nil || e.Code != "bad-json" {
		return err
	}

	var names []string
	for _, field := range reflect.VisibleFields(reflect.TypeOf(request).Elem()) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			names = append(names, name)
		}
	}
	return e.WithHint("the fields are %s", strings.Join(names, ", "))
}

func (h accountHandlers) Forward(w http.ResponseWriter, r *http.Request, node string) (bool, error) {
	if h.relay == nil || stateOf(r).relayed || !slices.Contains(h.deps.Members.PeerIDs(), node) {
		return false, nil
	}
	return true, h.relay.Forward(w, r, node)
}

func (accountHandlers) SignedIn(r *http.Request, id auth.Identity) { stateOf(r).identity = id }
