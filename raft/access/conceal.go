package access

import (
	"errors"
)

// concealed is a refusal that its recipient cannot tell from a missing object.
type concealed struct{ error }

func (c concealed) Unwrap() error { return c.error }

// ConcealIf marks an error that reports an object as missing, if that object exists. Only the audit log shows the mark.
func ConcealIf(exists bool, notFound error) error {
	if !exists {
		return notFound
	}
	return concealed{notFound}
}

// IsConcealed reports whether an error has the mark of [ConcealIf].
func IsConcealed(err error) bool { return errors.As(err, new(concealed)) }
