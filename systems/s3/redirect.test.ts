import { expect, it } from 'vitest';
import { S3Error } from './connection.js';
import { bucketElsewhere } from './redirect.js';

const IN_PARIS = { 'x-amz-bucket-region': 'eu-west-3' };

it.each([
  [
    301,
    { Endpoint: 'my.data.s3.example.test' },
    IN_PARIS,
    '--at https://s3.example.test, and set AWS_REGION=eu-west-3',
  ],
  [301, { Endpoint: 'my.data.s3.amazonaws.com' }, IN_PARIS, '--at https://s3.eu-west-3.amazonaws.com,'],
  [307, {}, { location: 'http://other.test:9000/my.data/key' }, '--at http://other.test:9000.'],
  [301, { Endpoint: 'a; b' }, IN_PARIS, 'the endpoint of eu-west-3'],
  [400, { Code: 'AuthorizationHeaderMalformed', Region: 'north' }, {}, 'AWS_REGION=north'],
])('says where the bucket is after %i %j', (status, details, headers, said) => {
  expect(bucketElsewhere(new S3Error(status, details, headers), 'my.data')).toHaveProperty(
    'hint',
    expect.stringContaining(said),
  );
});

it('does not take a denial for a redirect, although it names the region', () => {
  expect(bucketElsewhere(new S3Error(403, { Code: 'AccessDenied' }, IN_PARIS), 'my.data')).toBeUndefined();
});
