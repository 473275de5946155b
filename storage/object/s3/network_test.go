package s3_test

import (
	"bytes"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/object/s3"
)

func fake(t *testing.T, c object.S3Config) object.Store {
	c.Endpoint, c.Bucket = objecttest.Mock(t)
	c.Prefix, c.AccessKey, c.SecretKey = "pre/fix", "k", "s"
	s, err := s3.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestS3Servers(t *testing.T) {
	objecttest.EachServer(t, func(t *testing.T, endpoint, bucket string) {
		n := 0
		objecttest.Conform(t, func(t *testing.T) object.Store {
			n++
			return objecttest.ServerStore(t, endpoint, bucket, fmt.Sprintf("run-%d", n))
		})
	})
}

// TestS3Faults checks that every write arrives intact over a failing network.
func TestS3Faults(t *testing.T) {
	s := fake(t, object.S3Config{
		Attempts: 30, MaxBackoff: time.Millisecond,
		Transport: objecttest.NewFaultyTransport(7, objecttest.Faults{Refuse: 0.3, LoseReply: 0.1}),
	})
	for i := range 60 {
		key, data := fmt.Sprintf("k/%02d", i), objecttest.Body(1000*i, uint64(i))
		if err := s.Put(t.Context(), key, bytes.NewReader(data)); err != nil {
			t.Fatal(err)
		}
		r, err := s.Get(t.Context(), key)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(r)
		if r.Close(); err != nil || !bytes.Equal(got, data) {
			t.Fatalf("object %d came back as %d bytes: %v", i, len(got), err)
		}
	}

	n := 0
	if err := object.Each(t.Context(), s, "", func(object.Info) error { n++; return nil }); err != nil || n != 60 {
		t.Fatalf("%d objects, want 60: %v", n, err)
	}
}

// TestS3Truncated makes sure that a body cut in the middle is an error, never a short object.
func TestS3Truncated(t *testing.T) {
	s := fake(t, object.S3Config{Transport: objecttest.NewFaultyTransport(7, objecttest.Faults{Truncate: 1})})
	if err := s.Put(t.Context(), "k", bytes.NewReader(objecttest.Body(100_000, 1))); err != nil {
		t.Fatal(err)
	}
	r, err := s.Get(t.Context(), "k")
	if err != nil {
		return
	}
	defer r.Close()
	if data, err := io.ReadAll(r); err == nil {
		t.Fatalf("%d of 100000 bytes passed as whole", len(data))
	}
}
