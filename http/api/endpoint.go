package api

import (
	"time"

	"github.com/assaydb/assay/raft/jsontypes/saved"
)

// Endpoint is a stored query with a URL. A PUT reads only the members of saved.Endpoint, and ignores the others so that
// it accepts what a GET returned. SQL is absent if the caller may not read it.
type Endpoint struct {
	Name string `json:"name,omitempty"`
	saved.Endpoint
	URL       string    `json:"url,omitempty"` // the path of its result in JSON
	Owner     string    `json:"owner,omitempty"`
	Study     string    `json:"study,omitempty"` // through which it reads with its owner's rights
	Version   uint64    `json:"version,omitempty"`
	CreatedAt time.Time `json:"created_at,omitzero"`
	UpdatedAt time.Time `json:"updated_at,omitzero"`
	GrantedTo []string  `json:"granted_to,omitempty"` // shown to the owner and administrators
}

// ExecuteRight is the right in a Grant on an endpoint.
const ExecuteRight = "execute"
