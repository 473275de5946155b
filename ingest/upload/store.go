package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// Loader loads files; *ingest.Loader implements it.
type Loader interface {
	Load(ctx context.Context, req *ingest.Request) (*ingest.Receipt, error)
	LoadSplit(ctx context.Context, req *ingest.Request, opts *ingest.SplitOptions) (*ingest.Split, error)
	Receipt(ctx context.Context, delivery schema.ID) (*ingest.Receipt, error)
	FindCommitted(ctx context.Context, tried []schema.ID) (*ingest.Receipt, error)
}

// Config configures a Store. Zero limits select the defaults.
type Config struct {
	Dir      string
	Loader   Loader
	Jobs     *job.Registry
	Queue    *queue.Queue
	MaxBytes int64         // of one upload
	MaxOpen  int           // uploads of one owner that are not loaded yet
	Space    int64         // announced bytes of those uploads
	Expiry   time.Duration // after the last byte, or the end of the load
	Logger   *slog.Logger

	Failures *loop.Failures // optional
}

// Defaults of Config.
const (
	DefaultMaxBytes = 1 << 40
	DefaultMaxOpen  = 10_000
	DefaultSpace    = 1 << 40
	DefaultExpiry   = 24 * time.Hour
	// MaxMetadataBytes bounds an upload's metadata.
	MaxMetadataBytes = 8 << 10
)

// Store holds the uploads of one node.
type Store struct {
	cfg     Config
	mu      sync.Mutex
	uploads map[schema.ID]*upload
}

// record is the content of ID.upload.
type record struct {
	ID       schema.ID `json:"id"`
	Length   int64     `json:"length"`
	Metadata string    `json:"metadata"` // verbatim, because tus echoes it
	Created  time.Time `json:"created_at"`
	Commit   *commit   `json:"commit,omitempty"`

	Owner permit.Owner `json:"owner,omitzero"`
}

const (
	recordKind    = "upload"
	recordVersion = 1
	recordSuffix  = ".upload"
	dataSuffix    = ".data"
	offsetSuffix  = ".offset"
)

// upload is an upload in memory. Store.mu guards all fields except slot, which busy guards.
type upload struct {
	record
	store     *Store
	offset    int64
	slot      uint64
	touched   time.Time
	busy      chan struct{} // the write lock
	interrupt func()        // aborts the append that holds busy
	removed   bool
	rehearsed []check.Rehearsed // by its latest job
}

// Upload is a snapshot of an upload.
type Upload struct {
	ID       schema.ID `json:"id"`
	Length   int64     `json:"length"`
	Offset   int64     `json:"offset"`
	Complete bool      `json:"complete"`
	Filename string    `json:"filename,omitempty"`
	// Fingerprint is a client-chosen key by which a restarted client finds its upload.
	Fingerprint string     `json:"fingerprint,omitempty"`
	Created     time.Time  `json:"created_at"`
	Expires     time.Time  `json:"expires_at"`
	Job         *schema.ID `json:"job,omitempty"`
	Delivery    *schema.ID `json:"delivery_id,omitempty"`
	Metadata    string     `json:"-"` // in tus encoding

	Owner permit.Owner `json:"-"`
}

// Open loads the existing uploads. Call Resume to restart interrupted loads.
func Open(cfg Config) (*Store, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	cfg.MaxBytes = cmp.Or(max(cfg.MaxBytes, 0), DefaultMaxBytes)
	cfg.MaxOpen = cmp.Or(max(cfg.MaxOpen, 0), DefaultMaxOpen)
	cfg.Space = cmp.Or(max(cfg.Space, 0), DefaultSpace)
	cfg.Expiry = cmp.Or(max(cfg.Expiry, 0), DefaultExpiry)
	s := &Store{cfg: cfg, uploads: map[schema.ID]*upload{}}
	return s, s.loadRecords()
}

func (s *Store) path(id schema.ID, suffix string) string {
	return filepath.Join(s.cfg.Dir, id.String()+suffix)
}

func (s *Store) loadRecords() error {
	if err := durable.MkdirAll(s.cfg.Dir); err != nil {
		return err
	}

	names, err := durable.Names(s.cfg.Dir, recordSuffix)
	if err != nil {
		return err
	}

	for _, name := range names {
		u, err := s.readRecord(name)
		if err != nil {
			s.cfg.Logger.Error("quarantining unreadable upload", "upload", name, "error", err)
			if err := os.Rename(filepath.Join(s.cfg.Dir, name+recordSuffix),
				filepath.Join(s.cfg.Dir, name+".damaged")); err != nil {
				return fmt.Errorf("quarantine upload: %w", err)
			}
			continue
		}
		s.uploads[u.ID] = u
	}
	return s.removeOrphans()
}

func (s *Store) readRecord(name string) (*upload, error) {
	version, body, err := durable.Read(filepath.Join(s.cfg.Dir, name+recordSuffix), recordKind)
	if err != nil {
		return nil, err
	}

	u := &upload{store: s, busy: make(chan struct{}, 1)}
	if version != recordVersion {
		return nil, errs.New(errs.Corrupt, "upload-version", "it has record version %d, this node reads %d",
			version, recordVersion)
	}
	if err := json.Unmarshal(body, &u.record); err != nil || u.ID.String() != name {
		return nil, errs.New(errs.Corrupt, "bad-record", "invalid record: %w", err)
	}
	return u, u.loadOffset()
}

// removeOrphans removes files without a record. An upload exists only once its record does.
func (s *Store) removeOrphans() error {
	for _, suffix := range []string{dataSuffix, offsetSuffix} {
		names, err := durable.Names(s.cfg.Dir, suffix)
		if err != nil {
			return err
		}

		for _, name := range names {
			id, err := schema.ParseID(name)
			if _, known := s.uploads[id]; err == nil && known {
				continue
			}
			if _, err := os.Stat(filepath.Join(s.cfg.Dir, name+".damaged")); err == nil {
				continue
			}
			if err := os.Remove(filepath.Join(s.cfg.Dir, name+suffix)); err != nil {
				return fmt.Errorf("remove a leftover: %w", err)
			}
		}
	}
	return nil
}

func (s *Store) writeRecord(r *record) error {
	body, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("record upload %s: %w", r.ID, err)
	}
	return durable.Write(s.path(r.ID, recordSuffix), recordKind, recordVersion, append(body, '\n'))
}

// Create begins an upload of a known length. table is where the owner means to load it, or empty if that is unknown.
func (s *Store) Create(owner permit.Owner, table string, length int64, metadata string) (Upload, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.admit(owner, length, metadata); err != nil {
		return Upload{}, err
	}
	if err := s.cfg.Queue.ReserveFor(table).Check(length); err != nil {
		return Upload{}, err
	}

	u := &upload{store: s, busy: make(chan struct{}, 1), touched: time.Now()}
	u.record = record{
		ID:       schema.NewID(),
		Length:   length,
		Metadata: metadata,
		Owner:    owner,
		Created:  time.Now().UTC().Truncate(time.Microsecond),
	}
	f, err := os.OpenFile(s.path(u.ID, dataSuffix), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o640)
	if err == nil {
		err = f.Close()
	}

	failpoint.Hit("upload/data-made")
	if err == nil {
		err = u.writeOffset(0)
	}
	if err == nil {
		err = s.writeRecord(&u.record)
	}
	if err != nil {
		return Upload{}, diskError("create the upload", errors.Join(err, u.removeFiles()))
	}

	failpoint.Hit("upload/created")
	s.uploads[u.ID] = u
	return u.view(), nil
}

func (s *Store) admit(owner permit.Owner, length int64, metadata string) error {
	if length < 0 {
		return errs.New(errs.Invalid, "bad-upload-length", "an upload cannot have %d bytes", length)
	}
	if length > s.cfg.MaxBytes {
		return errs.New(errs.TooLarge, "upload-too-large",
			"the upload announces %d bytes, at most %d are allowed (max-upload)", length, s.cfg.MaxBytes)
	}
	if len(metadata) > MaxMetadataBytes {
		return errs.New(errs.TooLarge, "metadata-too-large",
			"the upload's metadata has %d bytes, at most %d are allowed", len(metadata), MaxMetadataBytes)
	}

	return s.checkRoom(owner, length)
}

// checkRoom checks that one more upload fits beside those of the same owner. Nobody else's count, so that abandoned
// uploads cannot lock another hospital out.
func (s *Store) checkRoom(owner permit.Owner, length int64) error {
	open, space := 0, length
	for _, u := range s.uploads {
		if u.Owner.UserID == owner.UserID && u.Owner.Name == owner.Name && !u.Commit.loaded() {
			open++
			space += u.Length
		}
	}

	const hint = "load or delete some of them; GET /v1/uploads lists them"
	if open >= s.cfg.MaxOpen {
		return errs.New(errs.Busy, "too-many-uploads",
			"your uploads that are not loaded yet are at the limit of %d (max-open-uploads)", s.cfg.MaxOpen).
			WithHint(hint)
	}
	if space > s.cfg.Space {
		return errs.New(errs.DiskFull, "upload-space",
			"with this one, your uploads would have more than %d bytes (upload-space)", s.cfg.Space).WithHint(hint)
	}
	return nil
}

func (u *upload) expires() time.Time {
	return u.touched.Add(u.store.cfg.Expiry).UTC().Truncate(time.Second)
}

func (u *upload) view() Upload {
	v := Upload{
		ID:       u.ID,
		Length:   u.Length,
		Offset:   u.offset,
		Complete: u.offset == u.Length,
		Created:  u.Created,
		Expires:  u.expires(),
		Metadata: u.Metadata,
		Owner:    u.Owner,
	}
	v.Filename, v.Fingerprint = u.hints()
	if u.Commit != nil {
		v.Job = new(u.Commit.Job)
	}
	if u.Commit.loaded() {
		v.Delivery = new(u.Commit.Delivery)
	}
	return v
}

// find returns an upload; the caller holds mu.
func (s *Store) find(id schema.ID) (*upload, error) {
	u, ok := s.uploads[id]
	if !ok || u.removed {
		return nil, ErrUnknown(id)
	}
	return u, nil
}

// ErrUnknown returns the error for a missing upload.
func ErrUnknown(id schema.ID) error {
	return errs.New(errs.NotFound, "unknown-upload", "there is no upload %s", id).
		WithHint("it may have expired: begin a new one")
}

// Get returns an upload.
func (s *Store) Get(id schema.ID) (Upload, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	u, err := s.find(id)
	if err != nil {
		return Upload{}, err
	}
	return u.view(), nil
}

// List returns the uploads, newest first.
func (s *Store) List() []Upload {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]Upload, 0, len(s.uploads))
	for _, u := range s.uploads {
		out = append(out, u.view())
	}
	slices.SortFunc(out, func(a, b Upload) int { return slices.Compare(b.ID[:], a.ID[:]) })
	return out
}

// Limit returns the maximum size of an upload.
func (s *Store) Limit() int64 { return s.cfg.MaxBytes }

func (u *upload) removeFiles() error {
	var all []error
	// Remove the record first: Open cleans up files without one.
	for _, suffix := range []string{recordSuffix, dataSuffix, offsetSuffix} {
		if err := os.Remove(u.store.path(u.ID, suffix)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			all = append(all, err)
		}
	}
	return errors.Join(append(all, durable.SyncDir(u.store.cfg.Dir))...)
}
