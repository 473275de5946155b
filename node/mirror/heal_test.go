package mirror_test

import (
	"cmp"
	"net/http"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/object/objecttest"
)

func TestListingHealsFromAnOlderVersion(t *testing.T) {
	endpoint, bucket := objecttest.Mock(t)
	req, _ := http.NewRequest(http.MethodPut, endpoint+"/"+bucket+"?versioning",
		strings.NewReader("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"))
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()

	c, s := newCluster(t), objecttest.ServerStore(t, endpoint, bucket, "m")
	m, _ := c.run(mirror.Config{Objects: s, Owner: "me"})
	seg := c.loadCold(m)
	s.Put(t.Context(), keysOf(t, s, "live/")[0], strings.NewReader("overwritten"))
	found, err := m.Check(t.Context(), mirror.Inquiry{List: true})
	if err := cmp.Or(err, m.Verified(t.Context(), seg)); err != nil || len(found.Lost) > 0 {
		t.Errorf("%+v, %v", found, err)
	}
}
