package access

import "github.com/assaydb/assay/raft/catalog"

// UserAddress returns where a user is stored, with its grants and limits.
func UserAddress(name string) catalog.Address {
	return catalog.Address{Kind: catalog.AccessKind, Name: "user/" + fold(name)}
}

// RoleAddress returns where a role is stored, with its grants and limits.
func RoleAddress(name string) catalog.Address {
	return catalog.Address{Kind: catalog.AccessKind, Name: "role/" + fold(name)}
}

// RowPoliciesAddress returns where the row policies are stored. They have one version, since they act together.
func RowPoliciesAddress() catalog.Address {
	return catalog.Address{Kind: catalog.AccessKind, Name: "rows/", List: true}
}

// MasksAddress is RowPoliciesAddress for masks.
func MasksAddress() catalog.Address {
	return catalog.Address{Kind: catalog.AccessKind, Name: "mask/", List: true}
}

// PolicyAddress returns where the whole policy is stored.
func PolicyAddress() catalog.Address { return catalog.Address{Kind: catalog.AccessKind, List: true} }
