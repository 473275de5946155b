package s3

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
)

// portableSigner leaves Accept-Encoding out of the signature, as the AWS command line does. Google Cloud Storage and
// many proxies rewrite that header before the signature is checked.
type portableSigner struct{ awss3.HTTPSignerV4 }

// SignHTTP implements awss3.HTTPSignerV4.
func (s portableSigner) SignHTTP(
	ctx context.Context, keys aws.Credentials, r *http.Request, hash, service, region string, at time.Time,
	options ...func(*v4.SignerOptions),
) error {
	if encoding := r.Header.Get("Accept-Encoding"); encoding != "" {
		r.Header.Del("Accept-Encoding")
		defer r.Header.Set("Accept-Encoding", encoding)
	}
	return s.HTTPSignerV4.SignHTTP(ctx, keys, r, hash, service, region, at, options...)
}

// isGoogle reports whether an endpoint is Google Cloud Storage, which has neither S3's checksums nor its conditions.
func isGoogle(endpoint *string) bool {
	u, err := url.Parse(aws.ToString(endpoint))
	return err == nil && strings.HasSuffix(strings.ToLower(u.Hostname()), ".googleapis.com")
}
