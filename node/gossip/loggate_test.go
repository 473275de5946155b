package gossip

import (
	"log/slog"
	"strings"
	"testing"
)

func TestGatedHandler(t *testing.T) {
	var text strings.Builder
	q := newGatedHandler(slog.New(slog.NewTextHandler(&text, nil)))
	log := slog.New(q)
	named := log.With("node", "n1").WithGroup("g")
	log.Info("one")
	named.Info("two", "x", 1)
	q.close()
	log.Info("three")
	named.Info("four")
	if got := text.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "msg=two node=n1 g.x=1") {
		t.Errorf("logged:\n%s", got)
	}
}
