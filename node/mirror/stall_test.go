package mirror_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/errs"
)

func TestStuckObjectDelaysOnlyItsDelivery(t *testing.T) {
	refuse := func(_ context.Context, key string, data []byte) ([]byte, error) {
		if strings.Contains(key, "=H1/") {
			return nil, errs.New(errs.Denied, "object-denied", "locked")
		}
		return data, nil
	}
	for _, refused := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, s, resume := newCluster(t), newScriptedStore(), make(chan struct{})
			if s.set(hang("=H1/", resume)); refused {
				s.set(refuse)
			}
			m, stop := c.run(mirror.Config{Objects: s, Owner: "me"})
			defer stop()
			c.wait(m)

			stuck := c.load("H1", "2025-01", 0, 7)
			for _, source := range []string{"H2", "H3", "H2"} {
				if err := m.WaitCommand(c.patient(), c.load(source, "2025-01", 0, 7).Added); err != nil {
					t.Fatalf("the load of %s: %v", source, err)
				}
			}
			if err := m.WaitCommand(c.patient(), stuck.Added); err == nil || errs.Is(err, errs.Denied) != refused {
				t.Errorf("waiting for the stuck load: %v", err)
			}
			if st := m.Status(); st.Index >= stuck.Added || st.Oldest.IsZero() || st.LogBehind > 0 {
				t.Errorf("status %+v", st)
			}

			s.set(nil)
			close(resume)
			c.wait(m)
			c.check(s)
		})
	}
}

func TestHungStoreShowsInStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s, resume := newCluster(t), newScriptedStore(), make(chan struct{})
		m, stop := c.run(mirror.Config{Objects: s, Owner: "me", Writer: "a"})
		defer stop()
		c.wait(m)

		s.set(hang("", resume))
		time.Sleep(30 * time.Second)
		if st := m.Status(); st.Error == "" || !st.Oldest.IsZero() {
			t.Errorf("without changes: %+v", st)
		}

		first := time.Now()
		for _, source := range []string{"H1", "H2"} {
			c.load(source, "2025-01", 0, 7)
			time.Sleep(time.Minute)
		}
		if st := m.Status(); !st.Oldest.Equal(first) || st.Objects == 0 || st.Bytes == 0 || st.LogBehind != 2 {
			t.Errorf("with changes since %v: %+v", first, st)
		}

		close(resume)
		c.wait(m)
		time.Sleep(10 * time.Second)
		if st := m.Status(); st.Error != "" || !st.Oldest.IsZero() || st.Objects != 0 {
			t.Errorf("after the recovery: %+v", st)
		}
	})
}
