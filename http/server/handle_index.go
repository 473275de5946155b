package server

import (
	"net/http"

	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
)

// index is what a program gets at the root, where a browser gets the console. It says nothing about the data.
const index = `Assay is a columnar storage and query cluster for medical test results.

Upload a CSV
  PUT  /v1/tables/TABLE/sample                          curl -T FILE; makes the table from a sample file
  PUT  /v1/tables/TABLE/load?source=CODE&period=MONTH   curl -T FILE; loads one hospital's month
  GET  /v1/tables/TABLE/deliveries                      lists the files that were sent
  POST /v1/deliveries/ID/answer                         loads a file that was kept with a question about its headings
  POST /v1/deliveries/ID/approve                        lets a file count that was held as doubtful; /reject declines it

Ask in SQL
  POST /v1/sql?format=table                             curl -d 'SELECT ...', or --data-binary @FILE

Run the cluster
  GET  /v1/cluster?format=table                         health, nodes and what to do
  POST /v1/nodes/ID/drain                               moves a node's data to the others; DELETE undoes that
  POST /v1/nodes/ID/decommission                        drains a node, then removes it; ?dry_run=1 only checks
  POST /v1/raft/transfer?to=ID                          transfers leadership
  POST /v1/backups                                      backs up the catalog

Forecast 500 TB
  assay bench scale --tb 500 --nodes 100                a command, which needs no server

Read on
  GET  /docs/http                                       the manual; a browser finds the console at /
  GET  /v1/openapi.json                                 every route
`

func indexRoutes() (routes []route) {
	for _, at := range []struct{ path, id string }{{"/", "getIndex"}, {"/v1", "getAPIIndex"}} {
		routes = append(routes, route{
			method: "GET", path: at.path, id: at.id, tag: "cluster",
			summary: "List the main paths",
			rule:    gate.Anybody, audit: trail.Refusals,
			public:    true,
			request:   noBody(),
			responses: []response{{200, rawBody("text/plain"), "the paths, in words"}},
			handle: func(w http.ResponseWriter, _ *http.Request) error {
				return report.Write(w, http.StatusOK, index)
			},
		})
	}
	return routes
}
