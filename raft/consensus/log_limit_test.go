package consensus_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func TestLogIsCutByBytes(t *testing.T) {
	conf := config(t.TempDir())
	conf.TrailingLogs, conf.MaxLogBytes = 1<<40, func() int64 { return 256 << 10 }
	l := open(t, conf)
	hasFirst := func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		return !errs.Is(l.Applied(ctx, 0, func(uint64, []byte) error { return io.EOF }), errs.Gone)
	}

	for i := 0; i == 0 || hasFirst(); i++ {
		if i == 5000 {
			t.Fatal("the log is never cut")
		}
		head := catalog.Record{Kind: "audit", Name: "head", Body: fmt.Sprint(i, strings.Repeat("x", 4<<10))}
		if _, err := l.Propose(t.Context(), &catalog.WriteRecords{Put: []catalog.Record{head}}); err != nil {
			t.Fatal(err)
		}
	}

	want := l.Snapshot()
	closeLog(t, l)
	if got := open(t, conf).Snapshot(); got.StateHash() != want.StateHash() {
		t.Errorf("after reopening: index %d, want %d", got.Index(), want.Index())
	}
}
