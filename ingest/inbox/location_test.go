package inbox_test

import (
	"cmp"
	"context"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/schema"
)

// recorder is a loader that records the contents of files by source.
type recorder map[string]string

func (r recorder) Load(_ context.Context, req *ingest.Request) (*ingest.Receipt, error) {
	text, err := io.ReadAll(req.Body)
	if err == nil {
		r[req.Source] += string(text)
	}
	return &ingest.Receipt{}, err
}

func (recorder) FindCommitted(context.Context, []schema.ID) (*ingest.Receipt, error) { return nil, nil }

// scanTwice scans a prefix, an hour apart. The inbox inherits the endpoint from its root.
func scanTwice(t *testing.T, endpoint, bucket, pattern string) (recorder, []inbox.Object) {
	t.Helper()
	objecttest.UseCredentials(t)
	t.Setenv("AWS_ENDPOINT_URL", endpoint+"/not-the-root")

	loaded, now := recorder{}, time.Now()
	spec := inbox.Spec{Location: "s3://" + bucket + "/in", Pattern: pattern, Table: "t"}
	w := inbox.OpenWatch(t, "s3://"+bucket+"/in?endpoint="+endpoint, spec, loaded, func() time.Time { return now })
	for range 2 {
		if err := w.Scan(t.Context()); err != nil {
			t.Fatal(err)
		}
		now = now.Add(time.Hour)
	}
	return loaded, w.Objects()
}

func TestLoadsOnceFromEveryServer(t *testing.T) {
	objecttest.EachServer(t, func(t *testing.T, endpoint, bucket string) {
		s := objecttest.ServerStore(t, endpoint, bucket, "in")
		if err := s.Put(t.Context(), "H1.csv", strings.NewReader("a")); err != nil {
			t.Fatal(err)
		}
		if loaded, objects := scanTwice(t, endpoint, bucket, "{source}.csv"); loaded["H1"] != "a" {
			t.Errorf("%v, %+v", loaded, objects)
		}
	})
}

func TestOddKeysAndExpiredToken(t *testing.T) {
	var heads atomic.Int32
	endpoint, bucket := objecttest.Mock(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodHead && heads.Add(1) <= 2 { // the store itself repeats it once
			objecttest.WriteError(w, 400, "ExpiredToken")
			return
		}
		next.ServeHTTP(w, r)
	})
	for _, key := range []string{"in//H1/x.csv", "in/H2//x.csv", `in/H3\x.csv`} {
		objecttest.PutRaw(t, endpoint, key, "a")
	}

	loaded, objects := scanTwice(t, endpoint, bucket, "{source}/x.csv")
	if !maps.Equal(loaded, recorder{"H1": "a", "H2": "a", "H3": "a"}) || objects[0].Tries != 2 {
		t.Errorf("%v, %+v", loaded, objects)
	}
}

func TestFilesOfTablesAreRefused(t *testing.T) {
	endpoint, bucket := objecttest.Mock(t)
	for _, key := range []string{"H1/x.parquet", "H1/.hoodie/hoodie.properties", "H2/x.parquet"} {
		objecttest.PutRaw(t, endpoint, "in/"+key, "a")
	}

	loaded, objects := scanTwice(t, endpoint, bucket, "{source}/x.parquet")
	if o := objects[0]; len(loaded) != 1 || o.State != inbox.Dead || !strings.Contains(o.Error, "Hudi") {
		t.Errorf("%v, %+v", loaded, objects)
	}
}

func TestLocationsAreChecked(t *testing.T) {
	objecttest.UseCredentials(t)
	endpoint, _ := objecttest.Mock(t)
	other, _ := objecttest.Mock(t)
	objecttest.PutRaw(t, endpoint, "in/t/_delta_log/0.json", "{}")
	at := "?endpoint=" + endpoint

	for _, c := range []struct{ root, location, code string }{
		{"s3://assay/in" + at, "s3://assay/in/H1" + at, ""},
		{"s3://assay/in" + at, "s3://assay/inner" + at, "location-denied"},
		{"s3://assay/in" + at, "s3://other/in" + at, "location-denied"},
		{"s3://assay/in" + at, "s3://assay/in?endpoint=" + other, "location-denied"},
		{"s3://assay/in" + at, "s3://assay/in/../out" + at, "bad-object-key"},
		{"s3://assay/in" + at, "s3://assay/in/t/day=1" + at, "lake-table"},
		{"s3://assay/in/t/day=1" + at, "s3://assay/in/t/day=1" + at, ""}, // nothing above a root is listed
		{t.TempDir(), "s3://assay/in" + at, "location-denied"},
	} {
		all, err := inbox.OpenInboxes(inbox.Settings{
			Dir: t.TempDir(), Roots: []string{c.root}, RequireBucketRoot: true,
			Access: access.NewStore(catalogtest.New()),
		})
		if err != nil {
			t.Fatal(err)
		}

		spec := inbox.Spec{Location: c.location, Pattern: "{source}.csv", Table: "t"}
		_, err = all.Put(t.Context(), "lab", inbox.Change{Spec: spec})
		if code := cmp.Or(errs.As(err), &errs.Error{}).Code; code != c.code {
			t.Errorf("%s: %v", c.location, err)
		}
		all.Close()
	}
}
