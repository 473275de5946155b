package saved

import (
	"cmp"
	"context"
	"strings"

	"github.com/assaydb/assay/raft/access"
)

// Dashboard is a page of cards under one bar of filters. It holds SQL and never rows, and each reader runs that SQL
// with their own rights. Package planner/dashboard checks it.
type Dashboard struct {
	Title       string            `json:"title"`
	Description string            `json:"description,omitempty"`
	Filters     []DashboardFilter `json:"filters"`
	Cards       []Card            `json:"cards"` // in reading order
}

// The kinds of filter.
const (
	FilterValues = "values" // any number of values
	FilterOne    = "one"    // exactly one value; unless one is chosen, the commonest
	FilterRange  = "range"
)

// DashboardFilter is a control of the filter bar. What is chosen in it is not stored.
type DashboardFilter struct {
	Name      string   `json:"name"` // in the URL, and as :NAME in a card
	Label     string   `json:"label,omitempty"`
	Kind      string   `json:"kind,omitempty"` // default: FilterValues
	Column    string   `json:"column"`
	Table     string   `json:"table,omitempty"`      // that offers the values; default: one that a card reads
	Names     string   `json:"names,omitempty"`      // a column of that table that says what the values mean
	OnlyTable bool     `json:"only_table,omitempty"` // other tables with the column stay whole
	Default   []string `json:"default,omitempty"`    // values, or the two bounds of a range
}

// The kinds of card.
const (
	CardChart  = "chart"
	CardFigure = "figure"
	CardTable  = "table"
	CardText   = "text"
)

// Card is one tile of a dashboard.
type Card struct {
	Kind    string            `json:"kind"`
	Title   string            `json:"title,omitempty"`
	Text    string            `json:"text,omitempty"` // plain; a note under the title, or all of a CardText
	SQL     string            `json:"sql,omitempty"`
	Params  map[string]string `json:"params,omitempty"`
	Chart   map[string]string `json:"chart,omitempty"`   // the console's chart settings
	Labels  map[string]string `json:"labels,omitempty"`  // titles of the result's columns, by name
	View    string            `json:"view,omitempty"`    // the console's screen on which it was made
	Ignores []string          `json:"ignores,omitempty"` // names of filters
	Width   int               `json:"width,omitempty"`   // in twelfths of the page
	Height  int               `json:"height,omitempty"`  // in rows of the grid
}

// Dashboards stores dashboards. They hand out no data, so unlike other definitions they are shared by their owner, who
// may go on changing them.
type Dashboards struct{ Definitions[Dashboard] }

// DashboardsIn returns the store of dashboards.
func DashboardsIn(store *access.Store) Dashboards {
	return Dashboards{Definitions[Dashboard]{Kind: access.Dashboard, Access: store}}
}

// Share lets a user or role open a dashboard, or ends that. It is for the owner and administrators, and repeating it
// changes nothing.
func (s Dashboards) Share(ctx context.Context, name, with string, shared bool) error {
	return s.Access.Update(ctx, func(e *access.Edit) error {
		stored, _ := s.records().Get(strings.ToLower(name))
		if err := cmp.Or(s.checkManaged(e.Actor(), name, stored), CanDescribe(e.Actor())); err != nil {
			return err
		}
		return e.ShareDashboard(headerOf(stored).DefinitionRef, with, shared)
	})
}
