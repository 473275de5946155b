package access

import (
	"net/mail"

	"github.com/assaydb/assay/storage/errs"
)

// maxEmailBytes is the longest address that SMTP carries.
const maxEmailBytes = 254

// CheckEmail accepts one plain mail address, or the empty text.
func CheckEmail(address string) error {
	if address == "" {
		return nil
	}
	parsed, err := mail.ParseAddress(address)
	if err != nil || parsed.Address != address || len(address) > maxEmailBytes {
		return errs.New(errs.Meaning, "bad-email", "%.100q is not a mail address", address).
			WithHint("write one address without a name, such as ada@example.org")
	}
	return nil
}
