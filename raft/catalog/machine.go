package catalog

import "sync/atomic"

// Machine is the catalog's state machine. Calls to Apply, ApplyBatch, Load and BumpEpoch must be serialized; Snapshot
// and Save are safe from any goroutine.
type Machine struct {
	state     *state
	published atomic.Pointer[Snapshot]
	halted    error // it met a command of a later release
}

// New returns the empty catalog: index 0, epoch 1.
func New() *Machine {
	m := &Machine{state: newState()}
	m.publish()
	return m
}

// Snapshot returns the latest published state. It costs one atomic load.
func (m *Machine) Snapshot() *Snapshot { return m.published.Load() }

// publish makes the current state visible to readers.
func (m *Machine) publish() {
	view := m.state.freeze()
	m.published.Store(&Snapshot{state: view, index: view.index})
}

// StateHash returns the hash after the last applied command, published or not. It may be called from ApplyBatch's
// callback.
func (m *Machine) StateHash() StateHash { return m.state.hash() }

// Apply applies one encoded command. An error means that the command was refused and changed nothing; every node gets
// the same error. The exception is an error that satisfies NeedsUpgrade: other nodes may have applied that command, so
// the machine applies none after it and returns the same error for each.
func (m *Machine) Apply(cmd []byte) (Result, error) {
	res, err := m.apply(cmd)
	m.publish()
	return res, err
}

// ApplyBatch applies commands in order, calls done for each, and publishes once. It is faster than Apply because a tree
// node that several commands modify is copied only once.
func (m *Machine) ApplyBatch(cmds [][]byte, done func(i int, res Result, err error)) {
	for i, cmd := range cmds {
		res, err := m.apply(cmd)
		done(i, res, err)
	}
	m.publish()
}

func (m *Machine) apply(cmd []byte) (Result, error) {
	if m.halted != nil {
		return Result{Index: m.state.index}, m.halted
	}

	c, err := Decode(cmd)
	if NeedsUpgrade(err) {
		m.halted = err
	}
	if err != nil {
		return Result{Index: m.state.index}, err
	}
	return m.state.apply(c)
}

// Halted returns why the machine has stopped applying commands, or nil. It must be serialized with Apply.
func (m *Machine) Halted() error { return m.halted }

// BumpEpoch starts a new epoch. A restored catalog needs one because it reuses the indexes issued after its backup.
func (m *Machine) BumpEpoch() {
	m.state.epoch++
	m.publish()
}

func (s *state) apply(c Command) (Result, error) {
	before := s.index
	res, err := c.apply(s)
	if s.index > before {
		s.markStaleKeys(c, res)
	}
	res.Index = s.index
	return res, err
}
