package peer_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/storage/errs"
)

// Calls fill each limit on connections. Raft's streams and Raft's calls must still get through.
func TestRaftIsExemptFromConnectionLimits(t *testing.T) {
	for name, limits := range map[string]peer.Limits{"of a node": {PerNode: 2}, "in total": {Connections: 2}} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			a := c.node("n1")
			b := c.node("n2", func(cfg *peer.Config) {
				cfg.Limits = limits
				cfg.RaftPath = "/raft/"
			})
			b.Handle("GET /raft/index", func(http.ResponseWriter, *http.Request) error { return nil })
			b.Handle("GET /hold", func(w http.ResponseWriter, r *http.Request) error {
				err := http.NewResponseController(w).Flush()
				<-r.Context().Done()
				return err
			})
			call := func(path string) error {
				resp, err := a.Call(t.Context(), "n2", get(t, path))
				if err == nil {
					t.Cleanup(func() { resp.Body.Close() })
				}
				return err
			}

			if err := errors.Join(call("/hold"), call("/hold")); err != nil {
				t.Fatal(err)
			}
			if err := call("/hold"); !errs.Is(err, errs.Busy) {
				t.Errorf("a call beyond the limit: %v, want busy", err)
			}
			if err := call("/raft/index"); err != nil {
				t.Errorf("a call of Raft: %v", err)
			}

			stream, err := a.Raft().Dial(t.Context(), "n2", b.Addr().String())
			if err != nil {
				t.Fatalf("a stream of Raft: %v", err)
			}
			defer stream.Close()
			accepted, err := b.Raft().Accept()
			if err != nil {
				t.Fatal(err)
			}
			accepted.Close()
		})
	}
}
