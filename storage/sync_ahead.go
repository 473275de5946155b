package storage

// syncAheadBytes is the interval between background syncs. They leave little work for the final sync, which the
// read-back has to wait for.
const syncAheadBytes = 4 << 20

// syncAhead starts a background sync unless one is running. A failure is remembered for awaitSync: the kernel may have
// dropped the dirty pages, and a later sync would report success.
func (o *fileWriter) syncAhead() {
	if o.n-o.syncOffset < syncAheadBytes {
		return
	}
	if o.syncDone != nil {
		select {
		case err := <-o.syncDone:
			o.syncDone, o.syncErr = nil, err
		default:
			return
		}
	}

	if o.syncErr != nil {
		return
	}

	done := make(chan error, 1)
	o.syncOffset, o.syncDone = o.n, done
	go func() { done <- o.file.Sync() }()
}

// awaitSync waits for the background sync and returns the first error of any.
func (o *fileWriter) awaitSync() error {
	if o.syncDone != nil {
		if err := <-o.syncDone; o.syncErr == nil {
			o.syncErr = err
		}
		o.syncDone = nil
	}
	return o.syncErr
}
