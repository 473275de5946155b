package access

import "github.com/assaydb/assay/storage/schema"

// OwnerPrincipal returns the principal of a stored owner. A dropped or disabled user has no rights. An owner without a
// user ID has all: it used the token file, or there were no users yet.
func OwnerPrincipal(name, userID string) Principal {
	if userID == "" {
		return Unrestricted(name)
	}
	return Principal{Name: name, UserID: userID}
}

// withoutInheritedPast returns today's definition as it decides who reads the version t. The earlier rows of a
// materialized view were computed with an earlier owner's rights, so owning it today does not reach them.
func withoutInheritedPast(t, today *schema.Table) *schema.Table {
	if today == nil || !today.Summary || today.Owner == t.Owner {
		return today
	}
	unowned := *today
	unowned.Owner = ""
	return &unowned
}
