package consensus

import (
	"context"
	"encoding/json"
)

type removeRequest struct {
	Node  string `json:"node"`
	Force bool   `json:"force"`
}

// Remove permanently removes a node. Unless force is set, the node must be drained or query-only, since it could have
// the only copy of a segment. A voter is replaced first, if possible.
func (l *Log) Remove(ctx context.Context, id string, force bool) error {
	body, err := json.Marshal(removeRequest{id, force})
	if err != nil {
		return err
	}
	_, err = l.callLeader(ctx, kindRemove, body)
	return err
}
