package write_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// destinations records where a writer sends its files.
type destinations struct {
	peers    int
	peerDown bool
	sent     []string
}

type peers struct {
	write.Copies
	*destinations
}

func (p peers) Replication() (_, _ int) { return p.peers, 2 }

func (peers) Send(context.Context, storage.Replica, io.ReaderAt) error { return nil }

func (p peers) Stage(context.Context, *storage.Sealed) error {
	if p.peerDown {
		return errors.New("no peer answers")
	}
	p.sent = append(p.sent, "peer")
	return nil
}

type mirror struct {
	write.Mirror
	*destinations
}

func (m mirror) Stage(context.Context, *storage.Sealed) error {
	m.sent = append(m.sent, "mirror")
	return nil
}

func asItIs(*receipt.Receipt, *write.Draft) error { return nil }

func TestWhereFilesGo(t *testing.T) {
	for _, c := range []struct {
		name      string
		to        destinations
		ack       write.Ack
		transient bool
		spec      write.Spec
		want      string
	}{
		{name: "one node", want: "local"},
		{name: "one node, quorum", ack: write.AckQuorum, want: "mirror local"},
		{name: "a cluster", to: destinations{peers: 2}, want: "peer local"},
		{name: "a cluster, local", to: destinations{peers: 2}, ack: write.AckLocal, want: "local"},
		{name: "a query node", to: destinations{peers: 2}, ack: write.AckLocal, transient: true, want: "peer local"},
		{name: "no peer answers", to: destinations{peers: 2, peerDown: true}, want: "mirror local"},
		{name: "final", to: destinations{peers: 2}, spec: write.Spec{Final: true}, want: "peer mirror local"},
		{name: "cold", to: destinations{peers: 2}, spec: write.Spec{Cold: true, Final: true}, want: "mirror"},
	} {
		s := ingesttest.New(t)
		cfg := s.Writer().Config
		cfg.Copies, cfg.Mirror = peers{destinations: &c.to}, mirror{destinations: &c.to}
		cfg.Transient = c.transient
		w := write.New(cfg, s.Writer().Catalog, s.Writer().Sort)
		if c.ack != write.AckDefault {
			c.spec.Durability = ingesttest.Must(w.Durability(c.ack))
		}
		c.spec.Table, c.spec.ID = s.Table(), schema.NewID()

		d := ingesttest.Must(w.WriteDelivery(t.Context(), c.spec, s.Stream("1,p1,5.0"), asItIs))
		if s.Store.HasReplica(storage.SegmentReplica(&d.Sealed.Segments[0])) {
			c.to.sent = append(c.to.sent, "local")
		}
		if got := strings.Join(c.to.sent, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestRowsAreScreenedUnlessTheCallerOptsOut(t *testing.T) {
	s := ingesttest.New(t)
	s.BeginErasure("gone")
	for intake, excluded := range map[*write.Intake]int64{nil: 1, write.Unscreened(s.Table()): 0} {
		spec := write.Spec{Table: s.Table(), ID: schema.NewID(), Intake: intake}
		d := ingesttest.Must(s.Writer().WriteDelivery(t.Context(), spec, s.Stream("1,gone,5.0 2,p2,6.0"), asItIs))
		if d.Receipt.Excluded != excluded || d.Sealed.Rows != 2-excluded || (d.Screened != 0) != (intake == nil) {
			t.Errorf("want %d excluded, got %d of %d", excluded, d.Receipt.Excluded, d.Receipt.RecordsIn)
		}
	}
}

func TestRowsThatBypassTheIntakeAreNotSealed(t *testing.T) {
	s := ingesttest.New(t)
	_, err := s.Writer().AddFiles(t.Context(), write.Spec{Table: s.Table(), ID: schema.NewID()}, func(d *write.Draft) error {
		return d.Files.Write(t.Context(), nil, s.Stream("1,p1,5.0"))
	})
	if ingesttest.Code(err) != "read-back" || s.Store.Drafts() != 0 {
		t.Errorf("%d drafts are open: %v", s.Store.Drafts(), err)
	}
}

func TestRecheckMeetsALaterErasure(t *testing.T) {
	for patient, want := range map[string]error{"p1": catalog.ErrErasedMeanwhile(), "other": nil} {
		s := ingesttest.New(t)
		spec := write.Spec{Table: s.Table(), ID: schema.NewID()}
		d := ingesttest.Must(s.Writer().WriteDelivery(t.Context(), spec, s.Stream("1,p1,5.0"), asItIs))
		cmd := &catalog.CommitDelivery{Delivery: d.Receipt.Delivery(d.Table.ID), Segments: d.Sealed.Segments}

		s.BeginErasure(patient)
		err := s.Writer().Recheck(t.Context(), d.Table, cmd)
		if ingesttest.Code(err) != ingesttest.Code(want) || (cmd.Delivery.Screened != 0) != (want == nil) {
			t.Errorf("erasing %s: screened at %d: %v", patient, cmd.Delivery.Screened, err)
		}
	}
}
