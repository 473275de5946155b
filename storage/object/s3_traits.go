package object

import (
	"context"
	"errors"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// Traits are properties of a bucket that its operator should know. Those that cannot be determined are false.
type Traits struct {
	Versioned     bool // deleted objects stay readable as old versions
	Unconditional bool // If-None-Match does not protect an object from being overwritten
}

// Traits probes the bucket. It needs an existing object that never changes, and may rewrite it with the given contents.
func (s *S3) Traits(ctx context.Context, key, contents string) Traits {
	err := s.putConditionally(ctx, key, strings.NewReader(contents))
	return Traits{Versioned: s.versioned(ctx, key), Unconditional: err == nil || errors.Is(err, errors.ErrUnsupported)}
}

func (s *S3) versioned(ctx context.Context, key string) bool {
	if out, err := s.client.GetBucketVersioning(ctx, &s3.GetBucketVersioningInput{Bucket: &s.bucket}); err == nil {
		return out.Status != "" // suspending versioning does not remove old versions
	}

	// Few policies grant s3:GetBucketVersioning, but every reader sees version IDs.
	out, err := s.client.HeadObject(ctx, &s3.HeadObjectInput{Bucket: &s.bucket, Key: aws.String(s.prefix + key)})
	return err == nil && aws.ToString(out.VersionId) != "" && *out.VersionId != "null"
}
