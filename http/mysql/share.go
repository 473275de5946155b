package mysql

import (
	"sync"

	"github.com/assaydb/assay/storage/errs"
)

// maxShare bounds the connections of one user, and the unfinished sign-ins of one address.
const maxShare = 256

// shares keeps one holder from taking all connections of a node.
type shares struct {
	mu   sync.Mutex
	held map[string]int
}

func (s *shares) acquire(holder string) (release func(), err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.held[holder] >= maxShare {
		return nil, newError(errs.Busy, "too-many-connections", 1040, "one client may have %d per node", maxShare)
	}
	if s.held == nil {
		s.held = map[string]int{}
	}
	s.held[holder]++

	return sync.OnceFunc(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.held[holder]--; s.held[holder] == 0 {
			delete(s.held, holder)
		}
	}), nil
}
