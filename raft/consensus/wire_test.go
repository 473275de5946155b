package consensus

import (
	"encoding/hex"
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// TestWireGolden pins the messages exchanged between releases.
func TestWireGolden(t *testing.T) {
	id := [16]byte{1, 2, 15: 3}
	join := &joinRequest{
		blank: true, cluster: id, member: catalog.Member{ID: "n2", Address: "10.0.0.2:7950", Role: "all"},
	}
	state, err := json.Marshal(nodeState{
		Version: 1, Node: "n2", LastLog: 9, Applied: 8, Snapshot: 7, Index: 6, Epoch: 1, StateHash: "00ff",
	})
	if err != nil {
		t.Fatal(err)
	}

	seen := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	cluster, err := json.Marshal(clusterState{
		Version: 1, Leader: "n1", Term: 4, Diverged: []string{"n3"},
		Servers: []Server{
			{
				ID: "n2", Address: "a:1", Voter: true, Reachable: true, LastContact: seen, Applied: 8, Behind: 1,
				Snapshot: 7, Index: 6,
			},
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct{ got, want string }{
		"tag": {
			hex.EncodeToString(proposalTag{id, 258}.append(nil)), "01010200000000000000000000000000030201000000000000",
		},
		"snapshot header": {
			hex.EncodeToString(appendSnapshotHeader(nil, logPosition{258, 3})[:snapshotHeaderBytes-8]),
			"4153534159524654" + "01" + "0201000000000000" + "0300000000000000",
		},
		"greeting": {
			hex.EncodeToString(handshake(id, "n2")), "0101020000000000000000000000000003824ebfccf64b4eaf",
		},
		"join": {
			hex.EncodeToString(join.encode()),
			"0101010200000000000000000000000000030105026e320d31302e302e302e323a3739353003616c6c161128dcafae0113",
		},
		"state": {
			string(state),
			`{"v":1,"node":"n2","last_log":9,"applied":8,"snapshot":7,"index":6,"epoch":1,"state_hash":"00ff"}`,
		},
		"table": {
			string(cluster),
			`{"v":1,"leader":"n1","term":4,"servers":[{"id":"n2","address":"a:1","voter":true,` +
				`"leader":false,"reachable":true,` +
				`"last_contact":"2026-01-02T03:04:05Z","applied":8,"behind":1,"snapshot":7,"index":6}],` +
				`"diverged":["n3"]}`,
		},
	} {
		if c.got != c.want {
			t.Errorf("%s: the format changed\n got %s\nwant %s", name, c.got, c.want)
		}
	}

	back, err := readJoin(join.encode())
	if err != nil || !reflect.DeepEqual(back, join) {
		t.Errorf("%+v, %v", back, err)
	}
	if got, ok := readTag((proposalTag{id, 258}).append(nil)); !ok || got.id != id || got.term != 258 {
		t.Errorf("%+v", got)
	}
}

// FuzzReadJoin checks that any input yields a valid request or a typed error.
func FuzzReadJoin(f *testing.F) {
	f.Add((&joinRequest{member: catalog.Member{ID: "n2", Address: "a:1"}}).encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		j, err := readJoin(b)
		if err == nil && (j.member.ID == "" || j.member.Address == "") || err != nil && errs.As(err) == nil {
			t.Fatalf("%+v, %v", j, err)
		}
	})
}
