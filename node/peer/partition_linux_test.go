package peer_test

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/storage/errs"
	"golang.org/x/sys/unix"
)

// cable runs f in its own network namespace at 198.18.77.2 and returns a way to take the link down and up.
func cable(t *testing.T, f func()) (pull, plug func()) {
	t.Helper()
	if os.Getuid() != 0 || testing.Short() {
		t.Skip("needs root and 20 seconds")
	}
	ip := func(args string) {
		t.Helper()
		if out, err := exec.Command("ip", strings.Fields(args)...).CombinedOutput(); err != nil {
			t.Fatalf("ip %s: %v, %s", args, err, out)
		}
	}
	if err := exec.Command("ip", "netns", "add", "assay-cut").Run(); err != nil {
		t.Skipf("no network namespaces here: %v", err)
	}
	t.Cleanup(func() {
		exec.Command("ip", "link", "del", "assay-a").Run()
		exec.Command("ip", "netns", "del", "assay-cut").Run()
	})
	ip("link add assay-a type veth peer name assay-b netns assay-cut")
	ip("addr add 198.18.77.1/24 dev assay-a")
	ip("link set assay-a up")
	ip("-n assay-cut addr add 198.18.77.2/24 dev assay-b")
	ip("-n assay-cut link set assay-b up")

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		t.Fatal(err)
	}
	defer home.Close()
	away, err := os.Open("/run/netns/assay-cut")
	if err != nil {
		t.Fatal(err)
	}
	defer away.Close()
	if err := unix.Setns(int(away.Fd()), unix.CLONE_NEWNET); err != nil {
		t.Fatal(err)
	}
	f()
	if err := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); err != nil {
		t.Fatal(err)
	}
	return func() { ip("-n assay-cut link set assay-b down") }, func() { ip("-n assay-cut link set assay-b up") }
}

// TestPartition takes the link down during calls in every state. Both ends must notice well before TCP times out.
func TestPartition(t *testing.T) {
	c := newCluster(t)
	var b *peer.Network
	pull, plug := cable(t, func() { b = c.node("n2", func(cfg *peer.Config) { cfg.Listen = "198.18.77.2:0" }) })
	a := c.node("n1")
	begun, ended := make(chan string, 5), make(chan string, 5)
	var written atomic.Int64
	b.Handle("POST /calls/{how}", func(w http.ResponseWriter, r *http.Request) error {
		how := r.PathValue("how")
		defer func() { ended <- how }()
		switch how {
		case "reads":
			io.CopyN(io.Discard, r.Body, 1<<20)
			begun <- how
			_, err := io.Copy(io.Discard, r.Body)
			return err
		case "writes":
			io.CopyN(w, zeros{}, 1<<20)
			begun <- how
			_, err := io.Copy(w, zeros{})
			return err
		case "fills":
			begun <- how
			for {
				n, err := io.CopyN(w, zeros{}, 1<<14)
				written.Add(n)
				if err != nil {
					return err
				}
			}
		}

		begun <- how
		<-r.Context().Done()
		return r.Context().Err()
	})
	type result struct {
		how  string
		err  error
		took time.Duration
	}
	results := make(chan result, 5)
	var cut time.Time
	pulled := make(chan struct{})
	bodies := map[string]io.Reader{"reads": zeros{}, "writes": nil, "computes": nil, "ignores": zeros{}, "fills": nil}
	for how, body := range bodies {
		go func() {
			r, _ := http.NewRequest(http.MethodPost, "/calls/"+how, body)
			resp, err := a.Call(t.Context(), "n2", r)
			if err == nil {
				if how == "fills" {
					<-pulled
				}
				_, err = io.Copy(io.Discard, resp.Body)
				resp.Body.Close()
			}
			results <- result{how, err, time.Since(cut)}
		}()
	}

	for range bodies {
		<-begun
	}

	for last := int64(-1); last != written.Load(); time.Sleep(500 * time.Millisecond) {
		// until nothing more fits between writer and reader
		last = written.Load()
	}

	cut = time.Now()
	pull()
	close(pulled)
	limit := time.After(time.Minute)
	for range 2 * len(bodies) {
		select {
		case r := <-results:
			t.Logf("the caller of what %s knows after %s: %v", r.how, r.took.Round(100*time.Millisecond), r.err)
			if !errs.Is(r.err, errs.Unavailable) {
				t.Errorf("%s: %v", r.how, r.err)
			}
		case how := <-ended:
			t.Logf("what %s ended after %s", how, time.Since(cut).Round(100*time.Millisecond))
		case <-limit:
			t.Fatal("a minute after the cut some do not know of it")
		}
	}

	plug()
	b.Handle("GET /again", func(http.ResponseWriter, *http.Request) error { return nil })
	eventually(t, "a call after the cut", func() bool {
		resp, err := a.Call(t.Context(), "n2", get(t, "/again"))
		if err == nil {
			resp.Body.Close()
		}
		return err == nil
	})
}
