package client_test

import (
	"context"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/saved"
)

// Programs for release 0.4 name these types through the server's packages. They must go on compiling.
var (
	_ interface {
		PutEndpoint(context.Context, string, saved.Endpoint) (api.Endpoint, error)
	} = (*client.Client)(nil)

	_ = api.Endpoint{Endpoint: saved.Endpoint{RunAs: saved.RunAsOwner, Parameters: []saved.Parameter{}}}
	_ = api.Dashboard{Dashboard: saved.Dashboard{Cards: []saved.Card{}, Filters: []saved.DashboardFilter{}}}
	_ = api.Function{Function: saved.Function{Parameters: []saved.FunctionParameter{}}}
	_ = api.Table{Measure: &measure.Columns{TimeZone: measure.PlatformZone}}
)
