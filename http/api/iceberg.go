package api

// Publication says whether a table is in the mirror's Iceberg view, and what it takes there.
type Publication struct {
	Table     string `json:"table"`
	Published bool   `json:"published"`
	Withheld  bool   `json:"withheld,omitempty"` // it holds protected data, and is published only in clear
	InClear   bool   `json:"in_clear,omitempty"` // other engines see its identifiers, and patients who have opted out

	ByDefault bool `json:"published_by_default,omitempty"` // there are no users, so tables start published

	// The rest is missing with cost=0. Files remain for a moment after a table is withdrawn.
	Cost *PublicationCost `json:"cost,omitempty"`
	// LiveBytes is what a copy of a withheld table takes, without its history.
	LiveBytes int64 `json:"live_bytes,omitempty"`
	// Unavailable says why the cost is not known, such as a mirror without the view.
	Unavailable string `json:"unavailable,omitempty"`
}

// PublicationCost counts a table's files in the view, including metadata and history.
type PublicationCost struct {
	Location    string `json:"location"`
	Files       int    `json:"files"`
	Bytes       int64  `json:"bytes"`
	LinkedBytes int64  `json:"linked_bytes"` // the part of Bytes that was made as hard links, in a directory
}

// PublicationChange is the body of PUT /v1/tables/{t}/publication.
type PublicationChange struct {
	Published *bool `json:"published"`
	// InClear publishes a protected table, which only an administrator may. Whoever can read its files then sees
	// identifiers in clear, and patients who have opted out.
	InClear bool `json:"in_clear,omitempty"`
}

// The other types follow the specification of the Iceberg REST catalog:
// https://github.com/apache/iceberg/blob/main/open-api/rest-catalog-open-api.yaml

// IcebergConfig is the specification's CatalogConfig.
type IcebergConfig struct {
	Defaults  map[string]string `json:"defaults"`
	Overrides map[string]string `json:"overrides"`
	Endpoints []string          `json:"endpoints"`
}

// IcebergNamespaces is a page of databases.
type IcebergNamespaces struct {
	Namespaces    [][]string `json:"namespaces"`
	NextPageToken *string    `json:"next-page-token"`
}

// IcebergNamespace is a database.
type IcebergNamespace struct {
	Namespace  []string          `json:"namespace"`
	Properties map[string]string `json:"properties"`
}

// IcebergTables is a page of tables.
type IcebergTables struct {
	Identifiers   []IcebergIdentifier `json:"identifiers"`
	NextPageToken *string             `json:"next-page-token"`
}

// IcebergIdentifier names a table.
type IcebergIdentifier struct {
	Namespace []string `json:"namespace"`
	Name      string   `json:"name"`
}

// IcebergFailure is the specification's IcebergErrorResponse.
type IcebergFailure struct {
	Error IcebergError `json:"error"`
}

// IcebergError is the specification's ErrorModel. Type names an exception of Iceberg's Java library.
type IcebergError struct {
	Message string `json:"message"`
	Type    string `json:"type"`
	Code    int    `json:"code"`
}
