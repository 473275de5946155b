package repair_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// logQuery commits what a user's query does.
func (w *world) logQuery(n int) {
	w.apply(&catalog.WriteRecords{Put: []catalog.Record{{Kind: catalog.AuditKind, Name: "head", Body: fmt.Sprint(n)}}})
}

// A query a second goes on for two minutes. The requests of a node grow neither with that nor with the cluster.
func TestQueriesWakeNoPeer(t *testing.T) {
	for _, nodes := range []int{12, 24} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 1, nodes)
			defer w.close()
			time.Sleep(time.Minute)

			w.calls.Store(0)
			for i := range 120 {
				w.logQuery(i)
				time.Sleep(time.Second)
			}
			if each := w.calls.Load() / int64(nodes); each > 72 {
				t.Errorf("each of %d nodes made %d requests", nodes, each)
			}
		})
	}
}

func TestPlanAsksPeersForTheNewestLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 4)
		defer w.close()
		time.Sleep(5 * time.Second)
		if err := w.load(w.nodes["n1"], 20, true); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if plan := w.nodes["n2"].repair.Plan("n1"); plan.SoleCopies.Files > 0 {
			t.Errorf("replicated files count as sole copies: %+v", plan)
		}
	})
}

func TestPollRejectsBadWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2)
		defer w.close()
		poll := httptest.NewRequest(http.MethodGet, "/copies/report?run=0&version=0&mark=0&index=0&wait=soon", nil)
		if resp, err := w.nodes["n1"].Call(t.Context(), "n2", poll); err == nil {
			resp.Body.Close()
			t.Error("the poll was served")
		}
	})
}
