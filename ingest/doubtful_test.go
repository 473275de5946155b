package ingest_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// earlierReceipts serves receipts as a release wrote them that kept no record, and had guessed what is declared here.
type earlierReceipts struct{ *storage.Store }

func (s earlierReceipts) OpenFile(
	ctx context.Context, table uint32, delivery schema.ID, ref storage.FileRef,
) (io.ReadCloser, error) {
	f := must(s.Store.OpenFile(ctx, table, delivery, ref))
	defer f.Close()
	var r ingest.Receipt
	must(0, json.NewDecoder(f).Decode(&r))
	r.Record, r.Dialect.Decimals = nil, ""
	return io.NopCloser(bytes.NewReader(must(json.Marshal(r)))), nil
}

func TestEarlierGuessIsFoundAndNotInherited(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "d;v\n20/01/2025;1.015\n", "source=A&period=2025-01")
	turned := r.mustSend("t", "d;v\n02/20/2025;1.016\n", "source=A&period=2025-02")
	multiplied := r.mustSend("t", "d;v\n20/03/2025;1.017\n", "source=A&period=2025-03&decimals=v:,&tz=Asia/Tokyo")
	r.loader = must(ingest.New(ingest.Config{Store: earlierReceipts{r.store}, Catalog: r.log, TempDir: t.TempDir()}))
	table, _ := r.log.Snapshot().Table("t")

	record := must(r.loader.SourceRecord(t.Context(), table, "A"))
	if record.Notation["v"].Basis != "unconfirmed" || record.Options["tz"] != "Asia/Tokyo" {
		t.Errorf("%#v", record)
	}
	_, err := r.send("t", "d;v\n20/04/2025;1.018\n", "source=A&period=2025-04")
	wantMention(t, err, `"1.018" is 1.018`, `"1.018" is 1018`)

	got := must(r.loader.DoubtfulDeliveries(t.Context(), table))
	if len(got) != 2 || got[0].Delivery != multiplied.DeliveryID || got[1].Delivery != turned.DeliveryID {
		t.Fatalf("doubtful: %v", got)
	}

	// The source's record confirms one of the two readings.
	edit := profile.RecordEdit{Table: table, Source: "A"}
	edit.Notation = map[string]receipt.Notation{"v": {Decimal: ",", Thousands: "."}}
	must(0, r.loader.EditSourceRecord(t.Context(), edit))
	got = must(r.loader.DoubtfulDeliveries(t.Context(), table))
	if len(got) != 1 || got[0].Delivery != turned.DeliveryID {
		t.Errorf("after the declaration: %v", got)
	}
}
