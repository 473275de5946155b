package server

import (
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/raft/saved"
)

// routes returns the route table, from which the router, the parameter checks and the OpenAPI document are all built.
// Each resource declares its routes in its handle_*.go file.
func (s *Server) routes() []route {
	d := s.deps
	lister := clusterLister{node: s.cfg.Node, relay: s.relay}

	all := slices.Concat(
		sqlHandlers{engine: d.Engine, catalog: d.Catalog, files: s.files, metrics: s.metrics}.routes(),
		queryHandlers{engine: d.Engine, queries: s.queries, lister: lister}.routes(),
		tableHandlers{
			catalog: d.Catalog, loader: d.Loader, node: d.Node, jobs: d.Jobs, roots: s.cfg.Locations,
		}.routes(),
		unitHandlers{catalog: d.Catalog}.routes(),
		savedHandlers{saved.Store{Access: d.Auth.Store(), Snapshot: d.Catalog.Snapshot}}.routes(),
		retypeHandlers{loader: d.Loader, loads: s.loads}.routes(),
		segmentHandlers{catalog: d.Catalog}.routes(),
		loadHandlers{loader: d.Loader, loads: s.loads, maxUpload: s.cfg.MaxUpload, metrics: s.metrics}.routes(),
		uploadHandlers{uploads: d.Uploads, lister: lister, log: s.log}.routes(),
		inboxHandlers{inboxes: d.Inboxes, lister: lister, roots: s.cfg.Locations}.routes(),
		mappingHandlers{catalog: d.Catalog}.routes(),
		deliveryHandlers{catalog: d.Catalog, loader: d.Loader}.routes(),
		rejectHandlers{loader: d.Loader}.routes(),
		changeHandlers{catalog: d.Catalog, loader: d.Loader}.routes(),
		checkHandlers{catalog: d.Catalog}.routes(),
		coverageHandlers{catalog: d.Catalog}.routes(),
		clusterHandlers{cluster: d.Cluster}.routes(),
		nodeHandlers{cluster: d.Cluster, jobs: d.Jobs}.routes(),
		maintenanceHandlers{cluster: d.Cluster, jobs: d.Jobs}.routes(),
		jobHandlers{
			jobs: d.Jobs, catalog: d.Catalog, access: d.Auth.Store(), lister: lister, drained: s.drained,
		}.routes(),
		configHandlers{cluster: d.Cluster, cfg: s.cfg, relay: s.relay}.routes(),
		accountHandlers{s}.routes(),
		healthHandlers{node: d.Node, metrics: s.metrics, draining: &s.draining}.routes(),
	)
	return classify(withOpenAPI(all, s.cfg.Version))
}

// handlerFunc serves a request. An error returned before the first write becomes a problem response; a later one aborts
// the connection.
type handlerFunc func(http.ResponseWriter, *http.Request) error

// route is one endpoint.
type route struct {
	method string
	path   string // in OpenAPI form: /v1/tables/{t}
	handle handlerFunc

	// Enforced by the middleware.
	rule      gate.Rule  // who may use it; by default gate.RuleOf(id)
	params    []string   // allowed URL parameters
	public    bool       // needs no token, ignores unknown parameters and is served while draining
	anonymous bool       // needs no credentials and ignores unknown parameters, but is otherwise ordinary
	secret    bool       // carries credentials, so Idempotency-Key is ignored
	session   bool       // reads the client's SQL session
	readable  bool       // errors are plain text if the client asks for that
	nodeLocal relay.Kind // if set, the request is forwarded to the node that owns the resource

	// Used in the OpenAPI document.
	id, tag       string // operationId and group
	summary       string
	accepts       []string // media types of the request body
	responses     []response
	headers       []string // request headers specific to the route
	input, output any      // values with the types of the JSON request and response
}

// response documents a response. Several may share a status, one for each media type.
type response struct {
	status      int
	media       string
	description string
}

const (
	jsonMedia    = "application/json"
	csvMedia     = "text/csv"
	ndjsonMedia  = "application/x-ndjson"
	sqlMedia     = "application/sql"
	eventMedia   = "text/event-stream"
	problemMedia = "application/problem+json"
	metricsMedia = "text/plain"
)

func okJSON(description string) []response {
	return []response{{http.StatusOK, jsonMedia, description}}
}

// inEveryFormat documents a response that holds rows.
func inEveryFormat(status int, description string) (all []response) {
	for _, f := range encode.Formats() {
		media, _, _ := strings.Cut(f.ContentType(), ";")
		all = append(all, response{status, media, description})
	}
	return all
}

// pageParams returns the URL parameters of a paginated list with the given filters.
func pageParams(filters ...string) []string { return append([]string{"limit", "cursor"}, filters...) }
