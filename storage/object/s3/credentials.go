package s3

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
)

// reloadPause bounds how often refused requests make the SDK look for credentials.
const reloadPause = time.Second

// renewable reads the credentials again when the server refuses them. The SDK renews those that state their expiry, but
// reads a credentials file only once.
type renewable struct {
	options []func(*config.LoadOptions) error

	mu       sync.Mutex
	provider aws.CredentialsProvider
	checked  time.Time
	renewed  bool // the last check found other credentials
}

// Retrieve implements aws.CredentialsProvider. The SDK calls it for each attempt.
func (r *renewable) Retrieve(ctx context.Context) (aws.Credentials, error) {
	r.mu.Lock()
	provider := r.provider
	r.mu.Unlock()
	return provider.Retrieve(ctx)
}

// IsErrorRetryable implements retry.IsErrorRetryable: a refusal is worth another attempt with other credentials.
func (r *renewable) IsErrorRetryable(err error) aws.Ternary {
	refusals := []string{
		"ExpiredToken", "TokenRefreshRequired", "InvalidToken", "InvalidAccessKeyId", "SignatureDoesNotMatch",
	}
	if slices.Contains(refusals, codeOf(err)) && r.reload() {
		return aws.TrueTernary
	}
	return aws.UnknownTernary
}

// reload reports whether the credentials have just changed.
func (r *renewable) reload() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.checked) < reloadPause || r.provider == nil {
		return r.renewed
	}

	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	defer func() { r.checked = time.Now() }()
	r.renewed = false

	fresh, err := config.LoadDefaultConfig(ctx, r.options...)
	if err != nil || fresh.Credentials == nil {
		return false
	}
	now, err := fresh.Credentials.Retrieve(ctx)
	if err != nil {
		return false
	}

	old, _ := r.provider.Retrieve(ctx)
	r.provider = fresh.Credentials
	r.renewed = now.AccessKeyID != old.AccessKeyID || now.SecretAccessKey != old.SecretAccessKey ||
		now.SessionToken != old.SessionToken
	return r.renewed
}
