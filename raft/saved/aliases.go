package saved

import "github.com/assaydb/assay/raft/jsontypes/saved"

// The bodies of definitions, which the server shares with http/client.
type (
	Endpoint          = saved.Endpoint
	Parameter         = saved.Parameter
	Dashboard         = saved.Dashboard
	DashboardFilter   = saved.DashboardFilter
	Card              = saved.Card
	Function          = saved.Function
	FunctionParameter = saved.FunctionParameter
)

// The values of Endpoint.RunAs, DashboardFilter.Kind and Card.Kind.
const (
	RunAsCaller = saved.RunAsCaller
	RunAsOwner  = saved.RunAsOwner

	FilterValues = saved.FilterValues
	FilterOne    = saved.FilterOne
	FilterRange  = saved.FilterRange

	CardChart  = saved.CardChart
	CardFigure = saved.CardFigure
	CardTable  = saved.CardTable
	CardText   = saved.CardText
)

// SplitFunctionName returns the database, which is "" for assay, and the name within it.
func SplitFunctionName(name string) (database, local string) { return saved.SplitFunctionName(name) }
