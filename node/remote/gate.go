package remote

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/assaydb/assay/planner/admission"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

const gatePath = "/heavy-queries"

// Gate admits heavy queries for the whole cluster. A query's place is an open request to the leader, so it adds nothing
// to Raft and ends if either node dies. Queries that an earlier leader has admitted go on beside the new one's.
type Gate struct {
	Local  admission.Gate
	Caller Caller
	Node   string
	Leader func() string // returns "" if there is none
}

// Register adds the leader's side to the peer port.
func (g *Gate) Register(handle func(pattern string, h func(w http.ResponseWriter, r *http.Request) error)) {
	handle("GET "+gatePath, func(w http.ResponseWriter, r *http.Request) error {
		leave, err := g.Local.Enter(r.Context(), r.FormValue("user"))
		if err != nil {
			return err
		}
		defer leave()
		if http.NewResponseController(w).Flush() == nil {
			<-r.Context().Done()
		}
		return nil
	})
}

// leaderAttempts, a second apart, outlast an election. Otherwise each one would release all waiting queries at once.
const leaderAttempts = 5

// Enter implements admission.Gate. Reading must not depend on a leader, so the node decides alone if none answers, or
// if the leader runs release 0.4.
func (g *Gate) Enter(ctx context.Context, user string) (leave func(), err error) {
	for range leaderAttempts {
		leader := g.Leader()
		if leader == g.Node {
			break
		}
		if leader != "" {
			if leave, err = g.enterAt(ctx, leader, user); err == nil {
				return leave, nil
			}
		}
		if errs.Is(err, errs.NotFound) || !loop.Sleep(ctx, time.Second) {
			break
		}
	}
	return g.Local.Enter(ctx, user)
}

func (g *Gate) enterAt(ctx context.Context, leader, user string) (leave func(), err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, gatePath+"?user="+url.QueryEscape(user), nil)
	if err != nil {
		return nil, err
	}
	ctx, abort := context.WithCancel(ctx)
	res, err := g.Caller.Call(ctx, leader, r.WithContext(ctx)) //nolint:bodyclose // leave closes it
	if err != nil {
		abort()
		return nil, err
	}
	return func() {
		abort()
		res.Body.Close()
	}, nil
}
