package object

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go/logging"
)

// S3Config locates a bucket. Only Bucket is required. Without AccessKey, credentials come from the SDK's default chain:
// AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, shared files, web identity, instance role. Endpoint, region and
// checksums likewise default to the SDK's environment variables and shared files.
type S3Config struct {
	Bucket, Prefix       string
	Endpoint             string // http(s)://host[:port]
	Region               string // us-east-1 if the SDK finds none either
	VirtualHost          bool   // use virtual-hosted instead of path-style addressing with an endpoint
	PathStyle            bool   // use path-style addressing even on AWS
	AccessKey, SecretKey string
	ChecksumsRequired    bool   // send checksums only where required, for older servers
	ChecksumsSupported   bool   // send checksums wherever possible
	Encryption           string // server-side: AES256, aws:kms or aws:kms:dsse; empty leaves it to the bucket
	EncryptionKey        string // in KMS; optional
	NoBucketKey          bool   // with aws:kms, leave it to the bucket whether a bucket key is used
	Attempts             int    // per request, with exponential backoff and jitter; default 8
	MaxBackoff           time.Duration
	IdleTimeout          time.Duration     // maximum wait for data from the server; default 30 s
	Transport            http.RoundTripper // optional
}

// OpenS3 returns a store for a bucket without contacting it.
func OpenS3(ctx context.Context, c S3Config) (*S3, error) {
	if c.Bucket == "" {
		return nil, errs.New(errs.Invalid, "bad-object-url", "an S3 store needs a bucket").
			WithHint("write s3://BUCKET/PREFIX")
	}

	c = c.withDefaults()
	base, err := config.LoadDefaultConfig(ctx, c.options()...)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-object-store", "S3 configuration: %w", err)
	}

	keys := &renewable{options: c.options(), provider: base.Credentials}
	throttle := &throttle{patience: c.MaxBackoff}
	client := s3.NewFromConfig(base, c.apply, func(o *s3.Options) {
		o.Retryer = c.retryer(keys)
		o.APIOptions = append(o.APIOptions, throttle.register)
		if o.Credentials != nil {
			o.Credentials = keys
		}
	})
	transfer := transfermanager.New(client, func(o *transfermanager.Options) {
		o.PartSizeBytes, o.MultipartUploadThreshold, o.Concurrency, o.FailTimeout = partBytes, partBytes,
			2, c.IdleTimeout
		o.RequestChecksumCalculation = client.Options().RequestChecksumCalculation
	})
	return &S3{
		client:   client,
		transfer: transfer,
		bucket:   c.Bucket,
		prefix:   c.Prefix,
		idle:     idleLimit(c.IdleTimeout),
		throttle: throttle,
	}, nil
}

func (c S3Config) withDefaults() S3Config {
	if c.Attempts == 0 {
		c.Attempts = 8
	}
	if c.MaxBackoff == 0 {
		c.MaxBackoff = 10 * time.Second
	}
	if c.IdleTimeout == 0 {
		c.IdleTimeout = 30 * time.Second
	}

	if c.Prefix = strings.Trim(c.Prefix, "/"); c.Prefix != "" {
		c.Prefix += "/"
	}
	return c
}

// newClient sets timeouts for every phase except the body, which idleLimit covers. It uses the SDK's client type so
// that AWS_CA_BUNDLE works.
func newClient(idle time.Duration) *awshttp.BuildableClient {
	return awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) {
		t.MaxIdleConns, t.MaxIdleConnsPerHost = 1024, 1024 // as many as scans use to read ahead
		t.ResponseHeaderTimeout = idle
		t.TLSHandshakeTimeout = 10 * time.Second
	})
}

func (c S3Config) options() []func(*config.LoadOptions) error {
	opts := []func(*config.LoadOptions) error{
		config.WithLogger(logging.Nop{}), // it would write to standard error
		config.WithRegion(c.Region),
		config.WithDefaultRegion("us-east-1"),
		config.WithHTTPClient(newClient(c.IdleTimeout)),
	}
	if c.AccessKey != "" {
		opts = append(opts,
			config.WithCredentialsProvider(credentials.NewStaticCredentialsProvider(c.AccessKey, c.SecretKey, "")))
	}
	return opts
}

// retryer retries transient errors. The SDK's retry quota is disabled, because it stops retrying after a burst of
// failures and the mirror should slow down rather than fail.
func (c S3Config) retryer(keys *renewable) aws.Retryer {
	return retry.NewStandard(func(o *retry.StandardOptions) {
		o.MaxAttempts = c.Attempts
		o.MaxBackoff = c.MaxBackoff
		o.RateLimiter = ratelimit.None
		o.Retryables = append(o.Retryables, retry.RetryableErrorCode{Codes: map[string]struct{}{
			"IncompleteBody": {}, "BadDigest": {}, "OperationAborted": {}, "ConditionalRequestConflict": {},
			"KMS.ThrottlingException": {},
		}}, retry.RetryableHTTPStatusCode{Codes: map[int]struct{}{http.StatusTooManyRequests: {}}}, keys)
	})
}

func (c S3Config) apply(o *s3.Options) {
	if c.Endpoint != "" {
		o.BaseEndpoint = aws.String(c.Endpoint)
	}
	o.UsePathStyle = c.PathStyle || o.BaseEndpoint != nil && !c.VirtualHost
	o.HTTPSignerV4 = portableSigner{o.HTTPSignerV4}
	if c.Transport != nil {
		o.HTTPClient = &http.Client{Transport: c.Transport}
	}
	o.HTTPClient = checksumFilter{o.HTTPClient}

	switch {
	case c.ChecksumsSupported:
		o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenSupported
	case c.ChecksumsRequired || isGoogle(o.BaseEndpoint):
		o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
		o.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
	}
	if o.RequestChecksumCalculation == aws.RequestChecksumCalculationWhenRequired {
		o.APIOptions = append(o.APIOptions, sendContentMD5)
	}
	if c.Encryption != "" {
		o.APIOptions = append(o.APIOptions, newEncryption(c).register)
	}
	o.DisableLogOutputChecksumValidationSkipped = true
}
