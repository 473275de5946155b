package s3

import (
	"context"
	"encoding/base64"

	"github.com/assaydb/assay/storage/errs"
	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

// CopySum implements object.Bucket.
func (s *Store) CopySum(ctx context.Context, from, to string) ([]byte, error) {
	sum, err := s.copy(ctx, from, to, types.ChecksumAlgorithmSha256)
	if err == nil || errs.Is(err, errs.NotFound) { // any other error may be a refusal of the header
		return sum, err
	}
	return nil, s.Copy(ctx, from, to)
}

// Copy implements object.Store.
func (s *Store) Copy(ctx context.Context, from, to string) error {
	_, err := s.copy(ctx, from, to, "")
	return err
}

func (s *Store) copy(ctx context.Context, from, to string, checksum types.ChecksumAlgorithm) ([]byte, error) {
	source, err := s.existingKey(ctx, from)
	if err != nil {
		return nil, err
	}
	target, err := s.key(ctx, to)
	if err != nil {
		return nil, err
	}

	out, err := s.client.CopyObject(ctx, &awss3.CopyObjectInput{
		Bucket: &s.bucket, Key: target, CopySource: aws.String(escapeSource(s.bucket + "/" + *source)),
		ChecksumAlgorithm: checksum,
	})
	if err != nil || out.CopyObjectResult == nil {
		return nil, s.wrapError("copy", from, err)
	}
	sum, _ := base64.StdEncoding.DecodeString(aws.ToString(out.CopyObjectResult.ChecksumSHA256))
	return sum, nil
}
