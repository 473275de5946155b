package s3

import (
	"context"
	"errors"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/assaydb/assay/storage/object"
)

// Traits implements object.Bucket.
func (s *Store) Traits(ctx context.Context, key, contents string) object.Traits {
	err := s.putConditionally(ctx, key, strings.NewReader(contents))
	unconditional := err == nil || errors.Is(err, errors.ErrUnsupported)
	return object.Traits{Versioned: s.versioned(ctx, key), Unconditional: unconditional}
}

func (s *Store) versioned(ctx context.Context, key string) bool {
	if out, err := s.client.GetBucketVersioning(ctx, &awss3.GetBucketVersioningInput{Bucket: &s.bucket}); err == nil {
		return out.Status != "" // suspending versioning does not remove old versions
	}

	// Few policies grant s3:GetBucketVersioning, but every reader sees version IDs.
	out, err := s.client.HeadObject(ctx, &awss3.HeadObjectInput{Bucket: &s.bucket, Key: aws.String(s.prefix + key)})
	return err == nil && aws.ToString(out.VersionId) != "" && *out.VersionId != "null"
}
