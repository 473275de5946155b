package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// world simulates nodes on one goroutine. Other nodes act while a message is in flight.
type world struct {
	ids      []string
	nodes    map[string]*Election
	votes    map[string]string // on disk
	busy     map[string]bool
	founders []string
	chaos    *rand.Rand // nil for a reliable network
}

func newWorld(size int) *world {
	w := &world{nodes: map[string]*Election{}, votes: map[string]string{}, busy: map[string]bool{}}
	for i := range size {
		w.ids = append(w.ids, fmt.Sprint("n", i+1))
		w.restart(w.ids[i])
	}
	return w
}

func (w *world) happens() bool { return w.chaos != nil && w.chaos.IntN(3) == 0 }

func (w *world) restart(id string) {
	w.nodes[id] = New(Config{
		Self: id, Expect: 3, Vote: w.votes[id],
		SaveVote:    func(node string) error { w.votes[id] = node; return nil },
		CheckUnused: func(context.Context) error { return nil },
		Peers: func() []string {
			return slices.DeleteFunc(slices.Clone(w.ids), func(o string) bool { return o == id || w.happens() })
		},
		Ask: func(_ context.Context, node string, vote bool) (state State, err error) {
			switch {
			case slices.Contains(w.founders, node):
				state.Formed = true
			case vote:
				state, err = w.nodes[node].Vote(id)
			default:
				state = w.nodes[node].State()
			}

			for w.happens() {
				w.step(w.ids[w.chaos.IntN(len(w.ids))])
			}
			if once := w.happens(); once && w.happens() {
				return State{}, errors.New("response lost")
			}
			return state, err
		},
	})
}

func (w *world) step(id string) {
	if w.busy[id] || slices.Contains(w.founders, id) {
		return
	}

	w.busy[id] = true
	elected, _ := w.nodes[id].Round(context.Background())
	w.busy[id] = false
	if w.happens() {
		w.restart(id)
	} else if elected {
		w.founders = append(w.founders, id)
	}
}

func TestExactlyOneNodeIsElected(t *testing.T) {
	for seed := range 2000 {
		w := newWorld(3 + seed%3)
		w.chaos = rand.New(rand.NewPCG(uint64(seed), 0))
		for range seed % 40 {
			w.step(w.ids[w.chaos.IntN(len(w.ids))])
		}

		w.chaos = nil
		for _, id := range slices.Repeat(w.ids, 3) {
			w.step(id)
		}
		if len(w.founders) != 1 {
			t.Fatalf("seed %d: clusters were created by %v; votes: %v", seed, w.founders, w.votes)
		}
	}
}

func TestReasonsToWait(t *testing.T) {
	for want, change := range map[string]func(*world){
		"found 2 of 3":                       func(w *world) { w.nodes["n3"].cfg.Expect = 0 },
		"3 here but 5 on node n2":            func(w *world) { w.nodes["n2"].cfg.Expect = 5 },
		"node n9 may already have a cluster": func(w *world) { w.votes["n3"] = "n9"; w.restart("n3") },
		"in use": func(w *world) {
			w.nodes["n1"].cfg.CheckUnused = func(context.Context) error { return errors.New("in use") }
		},
	} {
		w := newWorld(3)
		change(w)
		if elected, err := w.nodes["n1"].Round(t.Context()); elected || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("elected %v, %v; want %q", elected, err, want)
		}
	}
}
