package write

import (
	"context"
	"io"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// Mirror makes deliveries durable in the object store.
type Mirror interface {
	// Stage returns once a sealed delivery's files are durable in the mirror.
	Stage(ctx context.Context, sealed *storage.Sealed) error
	// Announce tries to record a committed delivery's name, so that a restore can list it as lost.
	Announce(ctx context.Context, d *catalog.Delivery)
	// WaitCommand returns once the mirror has the catalog up to index, and the files that were added at that index.
	WaitCommand(ctx context.Context, index uint64) error
}

// Copies replicates a load's files before the catalog refers to them; *repair.Repair implements it. It must be safe for
// concurrent use.
type Copies interface {
	// Replication returns the number of other members that store segments, and the configured replica count.
	Replication() (peers, factor int)
	// Send returns once a file is durable on another node, preferably one chosen by the placement rule.
	Send(ctx context.Context, c storage.Replica, body io.ReaderAt) error
	// Stage sends all files of a sealed delivery.
	Stage(ctx context.Context, sealed *storage.Sealed) error
	// EnsureReplicated returns once already committed files are on two nodes.
	EnsureReplicated(ctx context.Context, files []storage.Replica) error
}

// Ack is the durability required before a receipt is returned.
type Ack uint8

// The ack levels, weakest first.
const (
	AckDefault Ack = iota // see Writer.Durability and Writer.ReceiptDurability
	AckLocal              // this node's disk
	AckQuorum             // two nodes, or the object store
	AckMirror             // the object store
)

// Durability is an ack level that the cluster can meet.
type Durability struct {
	Ack       Ack
	Clustered bool // other nodes store segments too

	isImplied bool // nobody has asked for the mirror; see ReceiptDurability
}

// onPeer reports whether the second copy goes to another node. Otherwise it goes to the mirror, if there must be one.
func (d Durability) onPeer() bool { return d.Ack == AckQuorum && d.Clustered }

// Durability resolves the ack level that a request asks for, or fails if the level cannot be met.
func (w *Writer) Durability(asked Ack) (Durability, error) {
	peers, replicas := 0, 1
	if w.Copies != nil {
		peers, replicas = w.Copies.Replication()
	}

	d := Durability{Ack: asked, Clustered: peers > 0}
	if d.Ack == AckDefault {
		d.Ack = AckLocal
		if d.Clustered && replicas > 1 {
			d.Ack = AckQuorum
		}
	}
	if d.Ack == AckLocal && w.Transient && d.Clustered {
		d.Ack = AckQuorum
	}

	needsMirror := d.Ack != AckLocal && !d.onPeer()
	if needsMirror && w.Mirror == nil {
		return d, errs.New(errs.Meaning, "no-mirror",
			"the ack asked for needs an object store, and none is configured").
			WithHint("start the node with --mirror, or use ack=local")
	}
	return d, nil
}

// ReceiptDurability is Durability for rows that nobody could compute again: those of a file or an INSERT. By default
// they get a second copy wherever there is a place for one. A list that hides patients is the exception, because it
// must take effect even while the store is down. The node waits for the mirror after such a commit.
func (w *Writer) ReceiptDurability(asked Ack, table string) (Durability, error) {
	d, err := w.Durability(asked)
	isSingleCopy := asked == AckDefault && d.Ack == AckLocal
	if isSingleCopy && w.MirrorIsOffsite && (w.IsUrgent == nil || !w.IsUrgent(table)) {
		d.Ack, d.isImplied = AckMirror, true
	}
	return d, err
}

// A store may fail between the files and the command. A sender who has set nothing then waits this long, and a second
// for each mirrorBytesPerSecond of the delivery, whose files may not all be staged.
const (
	impliedMirrorWait    = time.Minute
	mirrorBytesPerSecond = 8 << 20
)

// AwaitHold is AwaitCommit for a delivery that was held at or before a catalog index.
func (w *Writer) AwaitHold(ctx context.Context, durability Durability, d *catalog.Delivery, index uint64) error {
	if durability.Ack == AckLocal || durability.onPeer() {
		return nil
	}
	return w.awaitMirror(ctx, durability, d, index)
}

// AwaitCommit waits until the command that committed d is as durable as d's files. In a cluster a quorum already has
// the command; otherwise the mirror must receive it.
func (w *Writer) AwaitCommit(ctx context.Context, durability Durability, d *catalog.Delivery) error {
	if durability.Ack == AckLocal || durability.onPeer() {
		if mirror := w.Mirror; mirror != nil {
			mirror.Announce(ctx, d)
		}
		return nil
	}
	return w.awaitMirror(ctx, durability, d, d.Added)
}

func (w *Writer) awaitMirror(ctx context.Context, durability Durability, d *catalog.Delivery, index uint64) error {
	if durability.isImplied {
		limit := impliedMirrorWait + time.Duration(d.Bytes/mirrorBytesPerSecond)*time.Second
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	if err := w.Mirror.WaitCommand(ctx, index); err != nil {
		return errs.New(errs.Unavailable, "mirror-late",
			"delivery %s is stored on this node, but the object store has not confirmed it: %w", d.ID, err).
			WithHint("send the same bytes again to wait for it")
	}
	return nil
}

// EnsureReplicated copies the files of a committed delivery to a second node, if durability demands that. A request
// that repeats a delivery may ask for more than the first one did.
func (w *Writer) EnsureReplicated(ctx context.Context, durability Durability, d *catalog.Delivery) error {
	if !durability.onPeer() {
		return nil
	}

	var files []storage.Replica
	snap := w.Snapshot()
	for seg := range snap.SegmentsOf(d.ID) {
		if seg.Removed == 0 && !snap.IsCold(d.ID, seg.ID) { // compaction has replicated the rows of the others
			files = append(files, storage.SegmentReplica(seg))
		}
	}

	for _, f := range d.Files {
		files = append(files, storage.FileReplica(d.Table, d.ID, storage.FileRef(f)))
	}

	if err := w.Copies.EnsureReplicated(ctx, files); err != nil {
		return errs.New(errs.Unavailable, "copies-late",
			"delivery %s is live, but not all of it is on a second node yet: %w", d.ID, err).
			WithHint("send the same bytes again to wait for it")
	}
	return nil
}
