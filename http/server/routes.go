package server

import (
	"slices"

	"github.com/assaydb/assay/raft/saved"
)

// routes returns the route table, from which the router, the parameter checks and the OpenAPI document are all built.
// Each resource declares its routes in its handle_*.go file.
func (s *Server) routes() []route {
	d := s.deps
	lister := clusterLister{node: s.cfg.Node, relay: s.relay}
	sql := sqlHandlers{engine: d.Engine, files: s.files, metrics: s.metrics}
	endpoints := endpointHandlers{auth: d.Auth, store: saved.Endpoints(d.Auth.Store()), sql: sql}
	dashboards := dashboardHandlers{store: saved.DashboardsIn(d.Auth.Store()), catalog: d.Catalog, engine: d.Engine}
	studies := studyHandlers{access: d.Auth.Store(), engine: d.Engine, jobs: d.Jobs}
	tables := tableHandlers{
		catalog: d.Catalog, loader: d.Loader, node: d.Node, jobs: d.Jobs, roots: s.cfg.Locations,
		access: d.Auth.Store(),
	}

	all := slices.Concat(
		indexRoutes(),
		sql.routes(),
		endpoints.routes(),
		activityHandlers{engine: d.Engine}.routes(),
		queryHandlers{engine: d.Engine, queries: s.queries, lister: lister}.routes(),
		tables.routes(),
		sampleHandlers{tables: tables, loads: d.Loads, maxUpload: s.cfg.MaxUpload}.routes(),
		databaseHandlers{catalog: d.Catalog, access: d.Auth.Store()}.routes(),
		definitionHandlers{catalog: d.Catalog, engine: d.Engine}.routes(),
		ownerHandlers{catalog: d.Catalog, engine: d.Engine, inboxes: d.Inboxes}.routes(),
		unitHandlers{catalog: d.Catalog}.routes(),
		measureHandlers{catalog: d.Catalog, engine: d.Engine}.routes(),
		standardHandlers{catalog: d.Catalog, access: d.Auth.Store(), loader: d.Loader, sql: sql}.routes(),
		savedHandlers{saved.Store{Access: d.Auth.Store(), Snapshot: d.Catalog.Snapshot}}.routes(),
		dashboards.routes(),
		dashboards.versionRoutes(),
		deletedHandlers{saved.Trash{Access: d.Auth.Store()}, d.Catalog}.routes(),
		dictionaryHandlers{catalog: d.Catalog, engine: d.Engine}.routes(),
		cohortHandlers{studies, d.Catalog, sql}.routes(),
		studies.routes(),
		extractHandlers{studies}.routes(),
		comparisonHandlers{d.Catalog, d.Auth.Store(), d.Engine, d.Schedules}.routes(),
		sortHandlers{catalog: d.Catalog, rewriter: d.Rewriter, jobs: d.Jobs}.routes(),
		rollupHandlers{rollups: d.Node, jobs: d.Jobs}.routes(),
		retypeHandlers{rewriter: d.Rewriter, jobs: d.Jobs, loads: d.Loads}.routes(),
		columnHandlers{catalog: d.Catalog, engine: d.Engine}.routes(),
		segmentHandlers{catalog: d.Catalog}.routes(),
		loadHandlers{loader: d.Loader, loads: d.Loads, maxUpload: s.cfg.MaxUpload, metrics: s.metrics}.routes(),
		uploadHandlers{uploads: d.Uploads, loads: d.Loads, lister: lister, log: s.log}.routes(),
		inboxHandlers{inboxes: d.Inboxes, lister: lister, roots: s.cfg.Locations}.routes(),
		scheduleHandlers{d.Schedules, d.Catalog}.routes(),
		mappingHandlers{catalog: d.Catalog}.routes(),
		deliveryHandlers{catalog: d.Catalog, loader: d.Loader}.routes(),
		rejectHandlers{loader: d.Loader}.routes(),
		correctionHandlers{loader: d.Loader, loads: d.Loads, metrics: s.metrics}.routes(),
		rememberedHandlers{catalog: d.Catalog}.routes(),
		sourceRecordHandlers{catalog: d.Catalog, loader: d.Loader}.routes(),
		changeHandlers{catalog: d.Catalog, rewriter: d.Rewriter}.routes(),
		erasureHandlers{d.Erasures}.routes(),
		optOutHandlers{d.Loader, d.Engine}.routes(),
		readerHandlers{d.Catalog, d.Engine}.routes(),
		handoverHandlers{ownerHandlers{catalog: d.Catalog, engine: d.Engine}, studies}.routes(),
		lifecycleHandlers{catalog: d.Catalog, node: d.Node}.routes(),
		publicationHandlers{catalog: d.Catalog, lake: d.Node}.routes(),
		icebergHandlers{catalog: d.Catalog, lake: d.Node}.routes(),
		checkHandlers{catalog: d.Catalog}.routes(),
		coverageHandlers{catalog: d.Catalog, access: d.Auth.Store()}.routes(),
		coverageHandlers{catalog: d.Catalog}.gridRoutes(),
		sourceHandlers{access: d.Auth.Store()}.routes(),
		(&contactHandlers{access: d.Auth.Store(), links: s.links}).routes(),
		clusterHandlers{cluster: d.Cluster, inboxes: d.Inboxes}.routes(),
		nodeHandlers{cluster: d.Cluster, jobs: d.Jobs}.routes(),
		maintenanceHandlers{cluster: d.Cluster, catalog: d.Catalog, jobs: d.Jobs}.routes(),
		jobHandlers{
			engine: d.Engine,
			jobs:   d.Jobs, catalog: d.Catalog, access: d.Auth.Store(), lister: lister, drained: s.drained,
		}.routes(),
		checklistHandlers{cluster: d.Cluster, access: d.Auth.Store(), cfg: s.cfg}.routes(),
		platformHandlers{catalog: d.Catalog}.routes(),
		configHandlers{cluster: d.Cluster, cfg: s.cfg, relay: s.relay}.routes(),
		accountHandlers{
			auth: d.Auth, oidc: d.OIDC, catalog: d.Catalog, lists: d.Loader, publicURL: s.cfg.PublicURL,
			relay: s.relay, members: d.Members, erasures: d.Erasures, inboxes: d.Inboxes, engine: d.Engine,
			links: s.links,
		}.routes(),
		healthHandlers{node: d.Node, metrics: s.metrics, leaving: &s.leaving}.routes(),
	)
	all = withOwnerParameter(withVersions(all, d.Auth.Store().Catalog()))
	return append(withOpenAPI(all, endpoints, s.cfg.Version), icebergRefusals()...)
}
