package api

// Default and maximum of the limit parameter of lists.
const (
	DefaultPageSize = 100
	MaxPageSize     = 10_000
)

// Page is one page of a list.
type Page[T any] struct {
	Items       []T      `json:"items"`
	NextCursor  *string  `json:"next_cursor"`                 // opaque, or nil on the last page
	Unreachable []string `json:"unreachable_nodes,omitempty"` // nodes whose items are missing
	Partial     bool     `json:"partial,omitempty"`           // of coverage: the caller may not see every source
}
