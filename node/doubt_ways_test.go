package node_test

import (
	"cmp"
	"time"

	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/endpoint"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// wayIn gets the answer to a query in one way, and returns the code of its error. The HTTP and the MySQL server pass
// their statements on as askDirectly does.
type wayIn struct {
	name string
	ask  func(reader site, sql string) (code string)
}

func codeOfError(err error) string {
	if err == nil {
		return ""
	}
	return cmp.Or(errs.As(err), &errs.Error{Code: err.Error()}).Code
}

func askDirectly(reader site, sql string) string {
	_, err := reader.try(planner.Request{SQL: sql, HidesWarnings: true})
	return codeOfError(err)
}

// storingWaysIn are those of a member of the study g.
var storingWaysIn = []wayIn{
	{"into a table", storingAs("TABLE")},
	{"into a materialized view", storingAs("MATERIALIZED VIEW")},
	{"through a view", storingAs("VIEW")},
}

func storingAs(kind string) func(site, string) string {
	return func(reader site, sql string) string {
		if code := askDirectly(reader, "CREATE "+kind+" study_g.asked AS "+sql); code != "" {
			return code
		}
		defer reader.sql("DROP " + kind + " study_g.asked")
		if kind != "VIEW" {
			return ""
		}
		_, err := reader.try(planner.Request{SQL: "SELECT * FROM study_g.asked", Accept: sqlparse.AcceptedIn(sql)})
		return codeOfError(err)
	}
}

// savedWaysIn returns the ways of statements that run without their author. A schedule runs with the rights of the
// site, and an endpoint with its caller's.
func savedWaysIn(s site) []wayIn {
	sim := newSimulation(s, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), notice.Config{})
	return []wayIn{
		{"by an endpoint", func(reader site, sql string) string {
			store := reader.node.NewAccessStore()
			d := endpoint.Definition{Name: "asked"}
			d.Body.SQL, d.Body.Zone = sql, "Europe/Vienna"
			_, _, err := saved.Endpoints(store).Put(s.ctx, d.Name, d.Body, saved.PutOptions{})
			s.must(err)
			s.sql("GRANT EXECUTE ON ENDPOINT asked TO ana")
			d, err = saved.Endpoints(store).Lookup(d.Name)
			s.must(err)

			caller := endpoint.Caller{Rights: store.Rights(reader.ctx), Snap: s.node.Catalog().Snapshot()}
			call, err := endpoint.Open(s.node.Engine(), caller, d)
			s.must(err)
			var req planner.Request
			s.must(call.Bind(&req, nil))
			res, err := call.Query(reader.ctx, &req)
			if err == nil {
				err = res.Close()
			}
			return codeOfError(err)
		}},
		{"by a schedule", func(_ site, sql string) string {
			file := "file://" + sim.exports + "/asked.csv" // which leaves out those who have opted out
			sim.put(s.as("sam"), "asked", schedule.Spec{
				Cron: "@hourly", TimeZone: "Europe/Vienna", SQL: sql, File: file, Retries: new(0),
			})
			sim.pass(time.Hour)
			return cmp.Or(sim.runs("asked")[0].Error, &schedule.Failure{}).Code
		}},
	}
}
