package saved

import "github.com/assaydb/assay/raft/access"

// Endpoints returns the store of endpoints.
func Endpoints(store *access.Store) Definitions[Endpoint] {
	return Definitions[Endpoint]{Kind: access.Endpoint, Access: store}
}
