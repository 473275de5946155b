package definitions

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"strings"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/raft/access"
)

// exposure reads assay.exposure. It returns nothing if a table of that name shadows it.
func (c *cluster) exposure(ctx context.Context) (rows []exposure.Row, _ error) {
	var body bytes.Buffer
	query := client.Statement{SQL: "SELECT * FROM assay.exposure", Format: "csv"}
	if _, err := c.Client.Run(ctx, query, &body); err != nil {
		return nil, fmt.Errorf("read the exposure on the scratch node: %w", err)
	}

	records, err := csv.NewReader(&body).ReadAll()
	for _, record := range records[min(1, len(records)):] {
		if len(record) == len(exposure.Row{}.Texts()) {
			rows = append(rows, exposure.RowOf(record))
		}
	}
	return rows, err
}

// printExposure leaves out what follows from another line: administrators reach everything, and the members of a role
// what it does.
func (p *Plan) printExposure(w io.Writer) {
	added := exposure.Added(p.exposed[0], p.exposed[1])
	ofRoles := map[[2]string]bool{}
	for _, r := range added {
		if r.GranteeKind == "role" {
			ofRoles[[2]string{strings.ToLower(r.Grantee), r.Object}] = true
		}
	}
	for _, r := range added {
		follows := r.Grantee == access.Administrator || r.Grantee == "anybody" ||
			ofRoles[[2]string{r.Through, r.Object}]
		if !follows && r.Way != "dropped table" {
			fmt.Fprintln(w, "! exposure:", r)
		}
	}
}
