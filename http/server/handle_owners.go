package server

import (
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// ownerHandlers serves whose each object is.
type ownerHandlers struct {
	catalog Catalog
	engine  Engine
	inboxes Inboxes
}

func (h ownerHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/owners", handle: paginated(h.list),
			id: "listOwners", tag: "access",
			summary: "List the private tables of users, and what runs with their rights",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams("all"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Ownership]]("a page of definitions with their owners"),
		},
		{
			method: "PUT", path: "/v1/owners/{kind}/{name}", handle: h.put,
			id: "putOwner", tag: "access",
			summary: "Give an object to another user, with whose rights it then runs",
			rule:    gate.Needs(access.Administer), audit: trail.Delegated,
			headers:   []string{"If-Match"},
			request:   jsonBody[api.OwnerChange](),
			responses: []response{{204, noBody(), "done"}},
		},
	}
}

// list leaves out ordinary views unless it is asked for all, because an export would take their authors for owners.
func (h ownerHandlers) list(r *http.Request) (items []keyedItem) {
	snap := h.catalog.Snapshot()
	policy := callerOf(r).Rights.Policy()
	all := paramsOf(r).flag("all")
	for _, o := range saved.Objects(snap, policy) {
		if o.Kind == saved.KindView && !o.RunsAsOwner && !all {
			continue
		}
		shown := api.Ownership{Kind: o.Kind, Name: o.Name, RunsAsOwner: o.RunsAsOwner, ETag: o.ETag(snap)}
		if o.RunsAsOwner {
			shown.Study = o.Owner.Study.Name()
		}
		if u, ok := policy.UserByID(o.Owner.UserID); ok {
			shown.Owner, shown.Administrator = u.Name, policy.For(u.Principal()).Can(access.Administer) == nil
		}
		items = append(items, keyedItem{o.Kind + "/" + o.Name, shown})
	}
	return items
}

// put runs ALTER ... OWNER TO.
func (h ownerHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var change api.OwnerChange
	if err := readAccountJSON(r, &change); err != nil {
		return err
	}
	if change.Owner == "" {
		return errs.New(errs.Invalid, errcode.BadJSON, "owner is required")
	}
	o := saved.Object{Kind: r.PathValue("kind"), Name: r.PathValue("name")}
	if kinds := saved.ObjectKinds(); !slices.Contains(kinds, o.Kind) {
		return errs.New(errs.Invalid, "bad-parameter", "%.70q is no kind of object with an owner", o.Kind).
			WithHint("use one of %s", strings.Join(kinds, ", "))
	}
	o.Database = h.catalog.Snapshot().DatabaseOf(o.Name)

	warnings, err := h.alterOwner(r, o, change.Owner, preconditionOf(r).IfMatch)
	setWarnings(w.Header(), warnings)
	return writeDone(w, err)
}

func (h ownerHandlers) alterOwner(r *http.Request, o saved.Object, owner, ifMatch string) ([]planner.Warning, error) {
	req := &planner.Request{SQL: o.AlterOwner(owner), IfMatch: ifMatch, Detached: true}
	res, err := h.engine.Query(r.Context(), req)
	if err != nil {
		return nil, err
	}
	return res.Warnings, res.Close()
}

// withOwnerParameter lets an administrator save an object for a user, so that it never has other rights than theirs.
// It finds the route of each kind by its ID, such as putEndpoint. The handler must pass namedOwner on.
func withOwnerParameter(routes []route) []route {
	kinds := saved.ObjectKinds()
	for i, rt := range routes {
		if kind, saves := strings.CutPrefix(rt.id, "put"); !saves || !slices.Contains(kinds, strings.ToLower(kind)) {
			continue
		}
		routes[i].params = append(routes[i].params, "owner")
	}
	return routes
}

// namedOwner returns the user for whom the request saves an object, or "".
func namedOwner(r *http.Request) string { return paramsOf(r).text("owner") }

// putOptionsOf reads the choices of a request that saves a definition.
func putOptionsOf(r *http.Request) saved.PutOptions {
	return saved.PutOptions{If: preconditionOf(r), Owner: namedOwner(r)}
}
