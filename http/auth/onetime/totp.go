package onetime

import (
	"encoding/base32"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/boombuler/barcode/qr"
	"github.com/pquerna/otp/hotp"
	"github.com/pquerna/otp/totp"
)

// Codes have six digits, use SHA-1 and change every 30 seconds. Some apps ignore any other parameters.
const (
	stepSeconds = 30
	secretBytes = 20 // as RFC 4226 recommends
	quietZone   = 4  // light modules around a QR code
)

// Key is a new secret in the forms that an app can read.
type Key struct {
	Secret string // in base32
	URI    string
	QR     []string // the rows of the URI's QR code with its margin; 1 is dark and 0 is light
}

// NewKey draws a secret. The app shows account beside its codes.
func NewKey(account string) (Key, error) {
	drawn, err := totp.Generate(totp.GenerateOpts{
		Issuer: "Assay", AccountName: account, Period: stepSeconds, SecretSize: secretBytes,
	})
	if err != nil {
		return Key{}, fmt.Errorf("draw a secret: %w", err)
	}
	rows, err := qrRows(drawn.URL())
	return Key{Secret: drawn.Secret(), URI: drawn.URL(), QR: rows}, err
}

func qrRows(text string) ([]string, error) {
	picture, err := qr.Encode(text, qr.M, qr.Unicode)
	if err != nil {
		return nil, fmt.Errorf("draw a QR code: %w", err)
	}

	size := picture.Bounds().Dx()
	blank := strings.Repeat("0", size+2*quietZone)
	rows := slices.Repeat([]string{blank}, len(blank))
	for y := range size {
		row := []byte(blank)
		for x := range size {
			if red, _, _, _ := picture.At(x, y).RGBA(); red == 0 {
				row[quietZone+x] = '1'
			}
		}
		rows[quietZone+y] = string(row)
	}
	return rows, nil
}

// Match returns the time step of a code. It allows one step either way, for slow typing and for clocks that differ. A
// secret of another form than NewKey's matches nothing.
func Match(secret, code string, now time.Time) (step int64, ok bool) {
	if raw, err := base32.StdEncoding.DecodeString(secret); err != nil || len(raw) != secretBytes {
		return 0, false
	}
	current := now.Unix() / stepSeconds
	for _, step := range []int64{current + 1, current, current - 1} {
		if hotp.Validate(normalize(code), uint64(step), secret) {
			return step, true
		}
	}
	return 0, false
}

// normalize removes the grouping with which codes are shown.
func normalize(code string) string {
	return strings.ToUpper(strings.NewReplacer(" ", "", "-", "").Replace(code))
}
