package endpoint

import (
	"encoding/json"
	"fmt"

	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// Caller is somebody who looks at an endpoint, or runs it.
type Caller struct {
	*access.Rights
	Snap *catalog.Snapshot
}

// patients returns those whom an endpoint's query would name to the caller, with some values for its parameters.
func (c Caller) patients(d Definition, params map[string][]string) []string {
	if d.ManagedBy(c.Rights) {
		return nil
	}
	reader := naming.Reader{Snap: c.Snap, Rights: c.Rights}
	return reader.Patients(naming.Text{SQL: d.Body.SQL, Database: d.Body.Database, Params: params})
}

// CheckParameters refuses an endpoint whose default or allowed values would name a patient to the caller. Unlike its
// query, these cannot be concealed from somebody who calls it.
func CheckParameters(caller Caller, d Definition) error {
	params := map[string][]string{}
	for _, p := range d.Body.Parameters {
		var values []json.RawMessage
		if json.Unmarshal(p.Default, &values) != nil { // only the default of a list is an array
			values = []json.RawMessage{p.Default}
		}
		defaults, _ := scalarTexts(values)
		allowed, _ := scalarTexts(p.Allowed)
		if all := append(defaults, allowed...); len(all) > 0 {
			params[p.Name] = all
		}
	}
	if len(params) > 0 && len(caller.patients(d, params)) > len(caller.patients(d, nil)) {
		return naming.ErrWithheld(fmt.Sprintf("a parameter of endpoint %q", d.Name))
	}
	return nil
}
