package access

import (
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/storedjson"
)

// Closing describes the moment from which tables start closed and unpublished: the creation of the first user, or the
// upgrade of a cluster that had users. Its lists have the IDs of tables.
type Closing struct {
	Published []uint32 `json:"published,omitempty"` // they stay so without being asked

	// What the upgrade has taken from tables that seem to name patients, and from lists.
	FromAnalysts  []uint32 `json:"from_analysts,omitempty"`
	FromHospitals []uint32 `json:"from_hospitals,omitempty"`
	FromEngines   []uint32 `json:"from_engines,omitempty"`
}

// closingKey names the Closing among the secrets. It must be restored together with the grants, and that is the only
// part of the policy in which release 0.6 keeps a record that it does not know.
const closingKey = "closing"

// ClosingOf reports false while tables do not start closed. A damaged record keeps no table published.
func ClosingOf(snap *catalog.Snapshot) (c Closing, exists bool) {
	body, exists := snap.Records(recordKind).Get("secret/" + closingKey)
	var text string
	if storedjson.Decode(body, &text, "the closing") != nil || storedjson.Decode(text, &c, "the closing") != nil {
		return Closing{}, true
	}
	return c, exists
}

// HasImplicitRights reports whether the policy's users are those of an earlier release, and await the upgrade.
func (p *Policy) HasImplicitRights() bool {
	_, isClosed := p.secrets.get(closingKey)
	return p.HasUsers() && !isClosed
}

// EndImplicitRights marks the edit as the upgrade. Its grants only replace implicit rights, so nobody's sight widens.
func (e *Edit) EndImplicitRights(c Closing) {
	e.setClosing(c)
	e.keepsSights = true
}

func (e *Edit) setClosing(c Closing) {
	text, _ := json.Marshal(c) // cannot fail for numbers
	e.policy.secrets.set(closingKey, new(string(text)))
}

// closeForFirstUser leaves the tables published that exist before the first user, unless they seem to name patients.
func (e *Edit) closeForFirstUser() {
	if _, isClosed := e.policy.secrets.get(closingKey); isClosed || e.policy.HasUsers() {
		return
	}
	var c Closing
	for _, t := range slices.DeleteFunc(slices.Clone(e.snap.Tables()), AwaitsSubject) {
		c.Published = append(c.Published, t.ID)
	}
	e.setClosing(c)
}
