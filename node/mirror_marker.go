package node

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// completeFile exists only while the mirror has everything this node has acknowledged. It is durably removed before a
// command is appended to the log, and rewritten once the mirror has caught up. If it is present, a damaged catalog can
// be rebuilt from the mirror without loss.
const completeFile = "MIRROR-COMPLETE"

const (
	completeFormat       = "v1 %d %08x\n" // index, CRC-32 of the index as text
	completePollInterval = time.Second    // polling saves a busy node from writing the file on every load
)

// completeMarker maintains completeFile.
type completeMarker struct {
	path string
	mu   sync.Mutex
	set  bool
}

func openCompleteMarker(path string) *completeMarker {
	_, err := os.Lstat(path)
	return &completeMarker{path: path, set: !errors.Is(err, fs.ErrNotExist)}
}

// clear removes the file. It must be called before an unmirrored command becomes durable.
func (c *completeMarker) clear() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.set {
		return nil
	}
	if err := os.Remove(c.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("record that the mirror is behind: %w", err)
	}
	if err := syncDir(filepath.Dir(c.path)); err != nil {
		return fmt.Errorf("record that the mirror is behind: %w", err)
	}
	c.set = false
	return nil
}

// update writes the file if caughtUp reports that the mirror is complete. It blocks new commands while it runs.
func (c *completeMarker) update(caughtUp func() (index uint64, complete bool)) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	index, complete := caughtUp()
	if c.set || !complete {
		return nil
	}

	text := fmt.Sprintf("%d", index)
	if err := writeFileAtomic(c.path,
		fmt.Sprintf(completeFormat, index, crc32.ChecksumIEEE([]byte(text)))); err != nil {
		return fmt.Errorf("record that the mirror is complete: %w", err)
	}
	c.set = true
	return nil
}

// index returns the catalog index in the file, or false if the file is missing or corrupt.
func (c *completeMarker) index() (index uint64, known bool) {
	raw, err := os.ReadFile(c.path)
	if err != nil {
		return 0, false
	}
	var sum uint32
	if _, err := fmt.Sscanf(string(raw), completeFormat, &index, &sum); err != nil {
		return 0, false
	}
	return index, sum == crc32.ChecksumIEEE(fmt.Appendf(nil, "%d", index))
}
