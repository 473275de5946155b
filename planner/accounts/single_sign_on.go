package accounts

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/raft/access"
)

// requireSSO changes a role, and warns of the members whom that shuts out.
func (c *Change) requireSSO(role string, required bool) step {
	return func(e *access.Edit) error {
		if err := e.RequireSSO(role, required); err != nil {
			return err
		}

		var names []string
		for _, u := range e.Policy().Users() {
			if u.External == "" && strings.EqualFold(e.Policy().RoleRequiringSSO(u), role) {
				names = append(names, u.Name)
			}
		}
		if len(names) > 0 {
			c.warn("members-without-sso", fmt.Sprintf("these members of %s cannot sign in until they are linked to "+
				"the identity provider with assay user set NAME --external: %s", role, strings.Join(names, ", ")))
		}
		return nil
	}
}
