package s3

import (
	"context"
	"io"
	"net/http"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/assaydb/assay/storage/object"
)

// Versions implements object.Bucket.
func (s *Store) Versions(ctx context.Context, key string) (all []object.Version, _ error) {
	k, err := s.existingKey(ctx, key)
	if err != nil {
		return nil, err
	}
	out, err := s.client.ListObjectVersions(ctx, &awss3.ListObjectVersionsInput{Bucket: &s.bucket, Prefix: k})
	if statusOf(err) == http.StatusNotImplemented {
		return nil, nil
	} else if err != nil {
		return nil, s.wrapError("list the versions of", key, err)
	}

	for _, v := range out.Versions {
		if aws.ToString(v.Key) != *k {
			continue
		}
		open := func(ctx context.Context) (io.ReadCloser, error) {
			in := &awss3.GetObjectInput{Bucket: &s.bucket, Key: k, VersionId: v.VersionId}
			got, err := s.client.GetObject(ctx, in)
			if err != nil {
				return nil, s.wrapError("read a version of", key, err)
			}
			return &objectBody{s: s, key: key, r: s.idle.watch(got.Body)}, nil
		}
		all = append(all, object.Version{Bytes: aws.ToInt64(v.Size), Open: open})
	}
	return all, nil
}
