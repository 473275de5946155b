package throttle

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

const (
	maxGuesses          = 10
	guessWindow         = 5 * time.Minute
	reservationLifetime = time.Minute // frees the reservations of a node that has died
	maxRetryPause       = 200 * time.Millisecond
)

// Limiter allows ten wrong guesses in any five minutes for each Allowance.
//
// Every node counts all guesses in memory, so guesses write nothing to Raft, and the count survives as long as any node
// does. A guess is reserved on all nodes before it is checked, so parallel guesses through several nodes cannot exceed
// the limit. The zero value serves a single node, and is ready for concurrent use.
type Limiter struct {
	// Broadcast calls Apply on the other nodes, and returns the strictest verdict of those that answer. It may be nil.
	Broadcast func(context.Context, Event) Verdict

	mu      sync.Mutex
	guesses map[Allowance][]guess
	swept   time.Time
}

type guess struct {
	id       uint64
	wrong    bool // otherwise it is still being checked
	password bool // see Event.Password
	expires  time.Time
}

// Event is one step of a guess. It travels between nodes.
type Event struct {
	Allowance Allowance `json:"allowance"`
	Guess     uint64    `json:"guess"`
	Step      string    `json:"step"`

	Password bool   `json:"password,omitempty"` // a wrong guess was at a password, and not at a code
	UserID   string `json:"user_id,omitempty"`  // whose wrong passwords are forgiven
}

const (
	stepReserve = "reserve"
	stepRelease = "release"
	stepFail    = "fail"
	stepForgive = "forgive" // release 0.5 ignores it
)

// Verdict is a node's answer to a reservation. The values travel between nodes, and a higher one is stricter.
type Verdict int

// The verdicts.
const (
	Granted   Verdict = iota
	Contended         // the rest of the allowance is reserved by guesses that may turn out right
	Exhausted
)

// Try runs check unless the allowance is used up. Every error counts as a wrong guess. The context of check is never
// canceled, so that hanging up neither saves a wrong guess nor wastes a right one.
func (l *Limiter) Try(ctx context.Context, a Allowance, check func(context.Context) error) error {
	return l.try(ctx, Event{Allowance: a}, check)
}

// TryPassword is Try for a guess that ForgivePasswords may take back.
func (l *Limiter) TryPassword(ctx context.Context, a Allowance, check func(context.Context) error) error {
	return l.try(ctx, Event{Allowance: a, Password: true}, check)
}

func (l *Limiter) try(ctx context.Context, event Event, check func(context.Context) error) (err error) {
	ctx = context.WithoutCancel(ctx)
	if event.Guess, err = l.reserve(ctx, event.Allowance); err != nil {
		return err
	}
	event.Step = stepRelease
	if err = check(ctx); err != nil {
		event.Step = stepFail
	}
	l.publish(ctx, event)
	return err
}

// ForgivePasswords stops counting the wrong passwords in a user's own allowances, once the user has a new password.
// Wrong codes still count. Otherwise, whoever reads the user's mail could reset the password after every ten guesses at
// the second factor.
func (l *Limiter) ForgivePasswords(ctx context.Context, userID string) {
	l.publish(context.WithoutCancel(ctx), Event{Step: stepForgive, UserID: userID})
}

// Check fails if this node knows the allowance to be used up. It asks no other node.
func (l *Limiter) Check(a Allowance) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.verdict(a) == Exhausted {
		return errExhausted()
	}
	return nil
}

func (l *Limiter) reserve(ctx context.Context, a Allowance) (uint64, error) {
	for start := time.Now(); time.Since(start) < maxLaneWait; time.Sleep(rand.N(maxRetryPause)) {
		event := Event{Allowance: a, Guess: rand.Uint64(), Step: stepReserve}
		verdict := l.Apply(event)
		if verdict == Granted && l.Broadcast != nil {
			verdict = l.Broadcast(ctx, event)
			if verdict != Granted {
				l.publish(ctx, Event{Allowance: a, Guess: event.Guess, Step: stepRelease})
			}
		}

		if verdict == Granted {
			return event.Guess, nil
		}
		if verdict == Exhausted {
			return 0, errExhausted()
		}
	}
	return 0, errThrottled()
}

func (l *Limiter) publish(ctx context.Context, event Event) {
	l.Apply(event)
	if l.Broadcast != nil {
		l.Broadcast(ctx, event)
	}
}

// Apply counts an event on this node. Times are its own, so the nodes' clocks need not agree.
func (l *Limiter) Apply(event Event) Verdict {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sweep()
	if event.Step == stepForgive {
		l.forgive(event.UserID)
		return Granted
	}

	a := event.Allowance
	l.guesses[a] = slices.DeleteFunc(l.guesses[a], func(g guess) bool { return g.id == event.Guess || g.hasExpired() })
	switch event.Step {
	case stepReserve:
		if verdict := l.verdict(a); verdict != Granted {
			return verdict
		}
		l.guesses[a] = append(l.guesses[a], guess{id: event.Guess, expires: time.Now().Add(reservationLifetime)})
	case stepFail:
		wrong := guess{id: event.Guess, wrong: true, password: event.Password, expires: time.Now().Add(guessWindow)}
		l.guesses[a] = append(l.guesses[a], wrong)
	}
	return Granted
}

func (l *Limiter) forgive(userID string) {
	for a, list := range l.guesses {
		if a.belongsTo(userID) {
			l.guesses[a] = slices.DeleteFunc(list, func(g guess) bool { return g.password })
		}
	}
}

func (g guess) hasExpired() bool { return time.Now().After(g.expires) }

func (l *Limiter) verdict(a Allowance) Verdict {
	var wrong, reserved int
	for _, g := range l.guesses[a] {
		switch {
		case g.hasExpired():
		case g.wrong:
			wrong++
		default:
			reserved++
		}
	}
	switch {
	case wrong >= maxGuesses:
		return Exhausted
	case wrong+reserved >= maxGuesses:
		return Contended
	}
	return Granted
}

// sweep drops the idle allowances, once in each window. Its first call creates the map.
func (l *Limiter) sweep() {
	if time.Since(l.swept) < guessWindow {
		return
	}
	kept := map[Allowance][]guess{}
	for a, list := range l.guesses {
		if live := slices.DeleteFunc(list, guess.hasExpired); len(live) > 0 {
			kept[a] = live
		}
	}
	l.guesses = kept
	l.swept = time.Now()
}

func errExhausted() error {
	return errs.New(errs.Busy, "too-many-attempts", "there were too many wrong passwords or codes for this name").
		WithHint("wait five minutes, or use a browser that has signed in before; tokens and sessions still work")
}
