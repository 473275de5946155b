package object

import (
	"net/http"
	"net/url"
	"strings"
	"time"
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

// ParseS3 reads an s3 URL.
func ParseS3(u *url.URL) (S3Config, error) {
	c := S3Config{Bucket: u.Host, Prefix: strings.Trim(u.Path, "/")}
	if u.User != nil {
		return c, badURL(u.String(), "contains credentials; put them in the environment")
	}
	if c.Bucket == "" {
		return c, badURL(u.String(), "names no bucket")
	}
	if c.Prefix != "" {
		if err := CheckKey(c.Prefix); err != nil {
			return c, err
		}
	}

	q, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return c, badURL(u.String(), "has a query that cannot be read")
	}

	for name, values := range q {
		if err := c.set(u, name, values[0]); err != nil {
			return c, err
		}
	}
	if c.EncryptionKey != "" && !strings.HasPrefix(c.Encryption, "aws:kms") {
		return c, badURL(u.String(), "has an sse-key without sse=aws:kms")
	}
	return c, nil
}

// set applies one query parameter and rejects unknown ones.
func (c *S3Config) set(u *url.URL, name, value string) error {
	switch name {
	case "endpoint":
		e, err := url.Parse(value)
		if err != nil || e.Host == "" || e.Scheme != "http" && e.Scheme != "https" || e.User != nil {
			return badURL(u.String(), "has an endpoint that is not http(s)://HOST[:PORT]")
		}
		c.Endpoint = value
	case "region":
		c.Region = value
	case "addressing":
		if value != "path" && value != "virtual" {
			return badURL(u.String(), "has an addressing other than path or virtual")
		}
		c.VirtualHost, c.PathStyle = value == "virtual", value == "path"
	case "checksums":
		if value != "supported" && value != "required" {
			return badURL(u.String(), "has checksums other than supported or required")
		}
		c.ChecksumsRequired, c.ChecksumsSupported = value == "required", value == "supported"
	case "sse":
		if value != "AES256" && value != "aws:kms" && value != "aws:kms:dsse" {
			return badURL(u.String(), "has an sse other than AES256, aws:kms or aws:kms:dsse")
		}
		c.Encryption = value
	case "sse-key":
		c.EncryptionKey = value
	case "sse-bucket-key":
		if value != "on" && value != "off" {
			return badURL(u.String(), "has an sse-bucket-key other than on or off")
		}
		c.NoBucketKey = value == "off"
	default:
		return badURL(u.String(), "has an unknown parameter "+name)
	}
	return nil
}
