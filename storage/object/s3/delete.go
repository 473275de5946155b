package s3

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

// DeleteBatch implements object.BatchDeleter.
func (s *Store) DeleteBatch(ctx context.Context, keys []string) (map[string]error, error) {
	refused := map[string]error{}
	if len(keys) == 0 {
		return refused, nil
	}

	batch := &types.Delete{Quiet: aws.Bool(true)}
	for _, key := range keys {
		// XML would turn these characters into others, and so name another object.
		if object.CheckKey(key) != nil || strings.ContainsAny(key, "\ufffd\ufffe\uffff") {
			return nil, errors.ErrUnsupported
		}
		batch.Objects = append(batch.Objects, types.ObjectIdentifier{Key: aws.String(s.prefix + key)})
	}

	in := &awss3.DeleteObjectsInput{Bucket: &s.bucket, Delete: batch}
	out, err := s.client.DeleteObjects(ctx, in, awss3.WithAPIOptions(replaceChecksumWithMD5))
	switch statusOf(err) {
	case http.StatusNotImplemented, http.StatusMethodNotAllowed, http.StatusBadRequest, http.StatusNotFound,
		http.StatusForbidden: // the request names only the bucket, so a policy for a prefix may not cover it
		return nil, errors.ErrUnsupported
	}
	if err != nil {
		return nil, s.wrapError("delete", keys[0], err)
	}

	for _, e := range out.Errors {
		key := strings.TrimPrefix(aws.ToString(e.Key), s.prefix)
		cause := &smithy.GenericAPIError{Code: aws.ToString(e.Code), Message: aws.ToString(e.Message)}
		if err := s.wrapError("delete", key, cause); !errs.Is(err, errs.NotFound) {
			refused[key] = err
		}
	}
	return refused, nil
}

// replaceChecksumWithMD5 sends Content-MD5 instead of the SDK's CRC-32. AWS takes either for a batch of deletes, but
// MinIO before 2025 and some other servers insist on the former.
func replaceChecksumWithMD5(stack *middleware.Stack) error {
	if _, err := stack.Finalize.Remove("AWSChecksum:ComputeInputPayloadChecksum"); err != nil {
		return err
	}
	return smithyhttp.AddContentChecksumMiddleware(stack)
}
