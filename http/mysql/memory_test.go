package mysql

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/http/mysql/protocol"
	"github.com/assaydb/assay/storage/errs"
)

func TestMemoryIsBoundedPerUserAndNode(t *testing.T) {
	pool, text := newMemoryPool(0), strings.Repeat("x", 3<<20)
	var caches []*statementCache
	for i, owner := range "aaabbcc" {
		c := &statementCache{reservation: reservation{pool: pool, owner: string(owner)}}
		_, err := c.add(&statement{sql: text, params: protocol.Params{Count: 1}})
		if refused := i == 2 || i == 6; errs.Is(err, errs.Busy) != refused {
			t.Fatalf("connection %d: %v", i, err)
		}
		caches = append(caches, c)
	}

	for _, c := range caches {
		c.addLongData(1, make([]byte, 400<<10))
		c.addLongData(1, []byte("no such parameter"))
	}
	if s, _ := caches[5].find(1); !errs.Is(s.err, errs.Busy) {
		t.Errorf("long data for a full pool: %v", s.err)
	}
	command := reservation{pool: pool, owner: "d"}
	if command.admitCommand(1<<20) == nil || command.admitCommand(100) != nil {
		t.Error("a full pool must admit small commands and no others")
	}

	for _, c := range caches {
		c.remove(1)
	}
	if pool.used != 0 || len(pool.byOwner) != 0 {
		t.Errorf("%d bytes are left: %v", pool.used, pool.byOwner)
	}
}
