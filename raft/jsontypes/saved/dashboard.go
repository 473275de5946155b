package saved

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
