package portion

import (
	"encoding/json"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Portion is a plan, and how its rows are to be checked.
type Portion struct {
	Stages [][]byte    `json:"stages"`
	Shared map[int]int `json:"shared,omitempty"`

	Strict   bool               `json:"strict,omitempty"`  // a lossy conversion fails it
	Refused  []string           `json:"refused,omitempty"` // so do the warnings with these codes
	Signs    *catalog.TableText `json:"signs,omitempty"`   // the table whose comparators must be signs
	Timeout  time.Duration      `json:"timeout,omitempty"`
	Estimate int64              `json:"estimate,omitempty"` // bytes
	Large    bool               `json:"large,omitempty"`    // its scans are worth sharing among the nodes
}

// Encode returns p with a plan. Plans that compute the same rows in the same way give the same bytes, so that a job
// recognizes its finished pieces under a later snapshot.
func (p Portion) Encode(plan *fragment.Plan) ([]byte, error) {
	p.Shared = plan.Shared
	for _, stage := range plan.Stages {
		stage.Query, stage.CatalogIndex = schema.ID{}, 0
		stage.MemoryLimit = 0
		encoded, err := fragment.Append(nil, &stage)
		if err != nil {
			return nil, err
		}
		p.Stages = append(p.Stages, encoded)
	}
	return json.Marshal(p)
}

// Decode is the inverse of Encode. The plan gets a new ID, and a limit for its memory.
func Decode(encoded []byte, memoryBytes int64) (p Portion, _ *fragment.Plan, _ error) {
	if err := json.Unmarshal(encoded, &p); err != nil {
		return p, nil, err
	}
	plan, id := &fragment.Plan{Shared: p.Shared}, schema.NewID()
	for _, encoded := range p.Stages {
		stage, err := fragment.Decode(encoded)
		if err != nil {
			return p, nil, err
		}
		stage.Query, stage.MemoryLimit = id, memoryBytes
		plan.Stages = append(plan.Stages, *stage)
	}
	if plan.Fields = plan.Stages[0].Root.Fields(); p.Large {
		plan.Bytes, plan.Work = p.Estimate, time.Minute
	}
	return p, plan, nil
}
