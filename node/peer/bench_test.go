package peer_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// BenchmarkCall measures a small round trip.
func BenchmarkCall(b *testing.B) {
	c := newCluster(b)
	from, to := c.node("n1"), c.node("n2")
	to.Handle("POST /small", func(w http.ResponseWriter, r *http.Request) error {
		_, err := io.Copy(w, r.Body)
		return err
	})
	for b.Loop() {
		r, _ := http.NewRequest(http.MethodPost, "/small", strings.NewReader("a fragment"))
		resp, err := from.Call(b.Context(), "n2", r)
		if err != nil {
			b.Fatal(err)
		}
		if _, err := io.Copy(io.Discard, resp.Body); err != nil {
			b.Fatal(err)
		}
		resp.Body.Close()
	}
}

// BenchmarkStream sends 64 MiB in writes of 256 KiB, both ends in one process.
func BenchmarkStream(b *testing.B) {
	const size, piece = 64 << 20, 256 << 10
	c := newCluster(b)
	from, to := c.node("n1"), c.node("n2")
	part := make([]byte, piece)
	to.Handle("GET /large", func(w http.ResponseWriter, _ *http.Request) error {
		for range size / piece {
			if _, err := w.Write(part); err != nil {
				return err
			}
		}
		return nil
	})
	b.SetBytes(size)
	for b.Loop() {
		resp, err := from.Call(b.Context(), "n2", get(b, "/large"))
		if err != nil {
			b.Fatal(err)
		}
		if n, err := io.Copy(io.Discard, resp.Body); n != size || err != nil {
			b.Fatal(n, err)
		}
		resp.Body.Close()
	}
}
