package audit

import (
	"context"
	"runtime"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/object"
)

// maxFilesAhead is how many sealed files a reader downloads at once. At 100,000 queries a day a year has about 50,000,
// for which it then waits 80 s. They stay compressed until their turn is near.
const maxFilesAhead = 64

// fileReader reads the sealed files of one chain backwards. Only a file names the one before it, so a listing has to
// suggest what to read ahead. It is no more than a hint: the chain alone decides which files count.
type fileReader struct {
	log  *Log
	node string

	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	filesRead int
	listed    []string       // not requested yet, oldest first
	ahead     []*pendingFile // newest first
}

type pendingFile struct {
	key    string
	decode func() // lets decoding begin; it may be called again
	done   chan struct{}
	lines  []decodedLine
	err    error
}

// newFileReader returns a reader that must be closed.
func (l *Log) newFileReader(ctx context.Context, node string) *fileReader {
	ctx, cancel := context.WithCancel(ctx)
	return &fileReader{log: l, node: node, ctx: ctx, cancel: cancel}
}

func (r *fileReader) close() {
	r.cancel()
	r.running.Wait()
}

// read returns the lines of a file. Each call must name an older file than the last.
func (r *fileReader) read(key string) ([]decodedLine, error) {
	r.filesRead++
	if r.filesRead == 2 { // most searches for recent entries end within one file
		r.listUpTo(key)
	}

	for len(r.ahead) > 0 && r.ahead[0].key > key { // left by a history that a restore has abandoned
		r.ahead = r.ahead[1:]
	}
	if len(r.ahead) == 0 || r.ahead[0].key != key {
		r.ahead = slices.Insert(r.ahead, 0, r.request(key))
	}
	r.requestOlderThan(key)
	for _, f := range r.ahead[:min(len(r.ahead), runtime.GOMAXPROCS(0)+1)] {
		f.decode()
	}

	f := r.ahead[0]
	r.ahead = slices.Delete(r.ahead, 0, 1)
	<-f.done
	return f.lines, f.err
}

func (r *fileReader) listUpTo(key string) {
	if r.log.cfg.Mirror == nil {
		return
	}
	err := object.EachBetween(r.ctx, r.log.cfg.Mirror, filePrefix+r.node+"/", "", key, func(i object.Info) error {
		r.listed = append(r.listed, i.Key)
		return nil
	})
	if err != nil {
		r.listed = nil // the files are then read one by one
	}
}

// requestOlderThan reads the further ahead the longer the search has lasted, so that a short one wastes little.
func (r *fileReader) requestOlderThan(key string) {
	for len(r.listed) > 0 && len(r.ahead) < min(2*r.filesRead, maxFilesAhead) {
		last := len(r.listed) - 1
		if r.listed[last] < key {
			r.ahead = append(r.ahead, r.request(r.listed[last]))
		}
		r.listed = r.listed[:last]
	}
}

func (r *fileReader) request(key string) *pendingFile {
	waiting, decode := context.WithCancel(r.ctx)
	f := &pendingFile{key: key, decode: decode, done: make(chan struct{})}
	r.running.Go(func() {
		defer close(f.done)
		f.lines, f.err = r.fetchAndDecode(key, waiting.Done())
	})
	return f
}

func (r *fileReader) fetchAndDecode(key string, turn <-chan struct{}) ([]decodedLine, error) {
	packed, err := r.log.fetchFile(r.ctx, r.node, key)
	if err != nil {
		return nil, err
	}
	<-turn
	if err := r.ctx.Err(); err != nil {
		return nil, err
	}

	lines, err := unpackFile(r.node, key, packed)
	return decodeSpans(lines), err
}
