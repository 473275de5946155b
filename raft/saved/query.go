package saved

import "time"

// NewQuery stores a statement, never its result. With a title it is a saved chart; without, a short link.
type NewQuery struct {
	Title  string            `json:"title,omitempty"`
	SQL    string            `json:"sql"`
	Params map[string]string `json:"params,omitempty"`
	View   string            `json:"view,omitempty"` // the console's screen and chart settings
}

// Query is listed for its owner. Any reader who knows its ID may get it, and run it with their own rights.
type Query struct {
	NewQuery
	ID        string    `json:"id"`
	CreatedAt time.Time `json:"created_at"`
}
