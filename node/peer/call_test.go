package peer_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/storage/errs"
	"github.com/google/go-cmp/cmp"
)

func TestCall(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	b.Handle("POST /echo/{word}", func(w http.ResponseWriter, r *http.Request) error {
		body, err := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %s %s", peer.From(r), r.PathValue("word"), r.URL.Query().Get("q"), body)
		return err
	})
	for i := range 3 {
		r, _ := http.NewRequest(http.MethodPost, "/echo/hello?q=a%26b", strings.NewReader("body"))
		resp, err := a.Call(t.Context(), "n2", r)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil || string(got) != "n1 hello a&b body" {
			t.Fatalf("call %d: %q, %v", i, got, err)
		}
	}

	stats := b.Stats()["n1"]
	if stats.Served != 3 || stats.Failed != 0 || stats.Open != 1 || stats.Received == 0 || stats.Sent == 0 {
		t.Errorf("the called node counts %+v; want 3 calls over one connection", stats)
	}
	if stats := a.Stats()["n2"]; stats.Calls != 3 || stats.Errors != 0 {
		t.Errorf("the caller counts %+v", stats)
	}
}

// TestErrorPropagation fails before the first byte, mid-response, and after Content-Length was sent.
func TestErrorPropagation(t *testing.T) {
	whole := &errs.Error{
		Kind: errs.Limit, Code: "scan-limit-exceeded", Detail: "the scan reads 5 GB\r\nand more, Größe",
		Hint: "raise max_bytes", SQL: &errs.SQLPos{Line: 1, Column: 2, Offset: 1, Length: 3, Excerpt: "SEL"},
		Suggestions: []string{"a", "b"}, MySQL: 1105, Estimate: &errs.Estimate{Bytes: 5, Segments: 1, SegmentsTotal: 2},
	}
	long := errs.New(errs.Invalid, "long", "%s", strings.Repeat("x", 1<<20)).Suggest(strings.Repeat("y", 1<<20))
	tests := []struct {
		name string
		err  error
		want *errs.Error // nil: an unclassified error that contains err's text
	}{
		{"whole", whole, whole},
		{"wrapped", fmt.Errorf("outside: %w", whole), whole},
		{
			"without a code", errs.New(errs.Busy, "", "later"),
			&errs.Error{Kind: errs.Busy, Code: "busy", Detail: "later"},
		},
		{"unclassified", errors.New("disk on fire"), nil},
		{
			"canceled", fmt.Errorf("wait: %w", context.Canceled),
			&errs.Error{Kind: errs.Canceled, Code: "canceled", Detail: "wait: context canceled"},
		},
		{"too long", long, &errs.Error{Kind: errs.Invalid, Code: "long", Detail: strings.Repeat("x", 4096) + "..."}},
	}
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	var fail error
	b.Handle("GET /before", func(http.ResponseWriter, *http.Request) error { return fail })
	b.Handle("GET /behind", func(w http.ResponseWriter, _ *http.Request) error {
		io.WriteString(w, "some")
		return fail
	})
	check := func(t *testing.T, err error, want *errs.Error) {
		t.Helper()
		if want == nil {
			if errs.As(err) != nil || !strings.Contains(fmt.Sprint(err), fail.Error()) {
				t.Errorf("got %#v, want an unclassified error with the text", err)
			}
			return
		}
		if diff := cmp.Diff(want, errs.As(err)); diff != "" {
			t.Errorf("error (-want +got):\n%s", diff)
		}
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			fail = test.err
			_, err := a.Call(t.Context(), "n2", get(t, "/before"))
			check(t, err, test.want)

			resp, err := a.Call(t.Context(), "n2", get(t, "/behind"))
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			got, err := io.ReadAll(resp.Body)
			if string(got) != "some" {
				t.Errorf("body %q", got)
			}
			check(t, err, test.want)
		})
	}

	if s := a.Stats()["n2"]; s.Errors != int64(2*len(tests)) {
		t.Errorf("%d errors counted, want %d", s.Errors, 2*len(tests))
	}
}

// TestTruncatedResponses checks that a truncated response never ends cleanly.
func TestTruncatedResponses(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	b.Handle("GET /length", func(w http.ResponseWriter, _ *http.Request) error {
		w.Header().Set("Content-Length", "100")
		io.WriteString(w, "some")
		return errors.New("no more")
	})
	b.Handle("GET /short", func(w http.ResponseWriter, _ *http.Request) error {
		w.Header().Set("Content-Length", "100")
		io.WriteString(w, "some")
		return nil
	})
	b.Handle("GET /abort", func(w http.ResponseWriter, _ *http.Request) error {
		io.WriteString(w, "some")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	})
	b.Handle("GET /panic", func(w http.ResponseWriter, _ *http.Request) error {
		io.WriteString(w, "some")
		panic("patient 4711")
	})
	for _, path := range []string{"/length", "/short", "/abort", "/panic"} {
		resp, err := a.Call(t.Context(), "n2", get(t, path))
		if err == nil {
			_, err = io.Copy(io.Discard, resp.Body)
			resp.Body.Close()
		}
		if err == nil {
			t.Errorf("%s: the answer ends cleanly", path)
		}
	}

	if log := c.log(); !strings.Contains(log, "BUG: panic") || strings.Contains(log, "4711") {
		t.Error("the panic is not in the log, or with its value")
	}
}

func TestUnreachableNode(t *testing.T) {
	c := newCluster(t)
	a := c.node("n1")
	c.setAddress("n3", "127.0.0.1:1")
	c.setAddress("n4", a.Addr().String())
	for node, want := range map[string]string{
		"n2": "no address of node n2", "n3": "connect to node n3", "n4": "node n1 answers there, not node n4",
	} {
		_, err := a.Call(t.Context(), node, get(t, "/x"))
		if !errs.Is(err, errs.Unavailable) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", node, err, want)
		}
	}

	if _, err := a.Call(t.Context(), "n1", get(t, "/x")); !errs.Is(err, errs.NotFound) {
		t.Errorf("a call of the node itself: %v, want that it knows no such call", err)
	}
}

// TestFullDuplex answers every line before the next one is sent.
func TestFullDuplex(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	b.Handle("POST /upper", func(w http.ResponseWriter, r *http.Request) error {
		w.(http.Flusher).Flush()
		in := bufio.NewReader(r.Body)
		for {
			line, err := in.ReadBytes('\n')
			if err == io.EOF {
				return nil
			}
			if err != nil {
				return err
			}
			w.Write(bytes.ToUpper(line))
			w.(http.Flusher).Flush()
		}
	})
	out, in := io.Pipe()
	r, _ := http.NewRequest(http.MethodPost, "/upper", out)
	resp, err := a.Call(t.Context(), "n2", r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()

	answers := bufio.NewReader(resp.Body)
	for i := range 100 {
		fmt.Fprintf(in, "line %d\n", i)
		if got, err := answers.ReadString('\n'); err != nil || got != fmt.Sprintf("LINE %d\n", i) {
			t.Fatalf("%q, %v", got, err)
		}
	}

	in.Close()
	if rest, err := io.ReadAll(answers); err != nil || len(rest) > 0 {
		t.Errorf("at the end: %q, %v", rest, err)
	}
}

// TestRefusedWhileSending has the called node refuse a body of which it read nothing.
func TestRefusedWhileSending(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	b.Handle("POST /refuse", func(http.ResponseWriter, *http.Request) error {
		return errs.New(errs.DiskFull, "disk-full", "no room")
	})
	for range 20 {
		r, _ := http.NewRequest(http.MethodPost, "/refuse", io.LimitReader(zeros{}, 64<<20))
		if _, err := a.Call(t.Context(), "n2", r); !errs.Is(err, errs.DiskFull) {
			t.Fatalf("got %v, want the refusal", err)
		}
	}
}

// TestUnreadBodies checks that a connection stays usable when a handler leaves part of the body unread, as a JSON
// decoder does.
func TestUnreadBodies(t *testing.T) {
	c := newCluster(t)
	a, b := c.node("n1"), c.node("n2")
	b.Handle("POST /some", func(w http.ResponseWriter, r *http.Request) error {
		_, err := io.CopyN(w, r.Body, 2)
		return err
	})
	b.Handle("POST /none", func(http.ResponseWriter, *http.Request) error { return nil })
	for i := range 200 {
		// of unknown length
		r, _ := http.NewRequest(http.MethodPost, []string{"/some", "/none"}[i%2],
			io.MultiReader(strings.NewReader("{}")))
		resp, err := a.Call(t.Context(), "n2", r)
		if err != nil {
			t.Fatalf("call %d: %v", i, err)
		}
		if _, err := io.Copy(io.Discard, resp.Body); err != nil {
			t.Fatalf("call %d: %v", i, err)
		}
		resp.Body.Close()
	}

	if strings.Contains(c.log(), "panic") {
		t.Error("the server met a panic")
	}
}

type zeros struct{}

func (zeros) Read(b []byte) (int, error) { clear(b); return len(b), nil }
