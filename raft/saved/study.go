package saved

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
)

// A Trial binds an object's statement with a principal's rights, and returns the study in which that ran, or "".
type Trial func(access.Principal) (access.StudyRef, error)

// A Check finds what would keep the context's principal from running an object. It returns the study in which the
// object's statement ran, or "".
type Check func(context.Context) (access.StudyRef, error)

// NextStudy decides which study an object records when the caller saves it, for every kind. The first rule that gives
// a study counts:
//
//  1. the study that the caller has chosen, if the caller is the owner
//  2. the study that the object has recorded
//  3. the study through which the object's statement reads today, which trial finds
//
// existed says that the object is not new.
func (o Object) NextStudy(caller *access.Rights, existed bool, trial Trial) (access.StudyRef, error) {
	if chosen := caller.ChosenStudy(); chosen != "" && o.Owner.is(caller) {
		return chosen, nil
	}
	if o.Owner.Study.IsStudy() {
		return o.Owner.Study, nil
	}

	// An object from before studies were recorded must not pick anew just because it is saved again.
	hasEarlier := len(caller.Policy().EarlierStudies(o.Owner.UserID)) > 0
	p := o.Owner.Principal()
	p.Saved = existed && hasEarlier && o.Owner.Study == ""
	p.Study = ""
	if !hasEarlier && !caller.Policy().For(p).IsInStudy() {
		return "", nil
	}

	found, err := trial(p)
	if found == "" && hasEarlier { // the empty reference would stand for the earlier studies
		found = access.NoStudy
	}
	return found, err
}

// TryAsOwner runs a check of the object with its owner's rights, in the study that NextStudy finds, and returns that.
// The audit log says who has caused it.
func (o Object) TryAsOwner(
	ctx context.Context, caller *access.Rights, existed bool, check Check,
) (_ access.StudyRef, err error) {
	if p := caller.Principal(); p.UserID != o.Owner.UserID {
		ctx = audit.WithProtocol(ctx, "check", "for "+p.Name)
	}
	trial := func(p access.Principal) (access.StudyRef, error) {
		found, err := check(access.WithPrincipal(ctx, p))
		return found, o.Owner.Explain(caller, err)
	}

	o.Owner.Study, err = o.NextStudy(caller, existed, trial)
	if err := cmp.Or(o.CheckOwner(caller.Policy()), err); err != nil {
		return "", err
	}
	_, err = trial(o.Owner.Principal())
	return o.Owner.Study, err
}

// awaitsChoiceOf reports whether the caller owns a definition from before studies were recorded, and has chosen one of
// the studies through which that can have read.
func (h Header) awaitsChoiceOf(r *access.Rights) bool {
	return h.Owner.Study == "" && h.Owner.is(r) &&
		slices.Contains(r.Policy().EarlierStudies(h.Owner.UserID), r.ChosenStudy())
}
