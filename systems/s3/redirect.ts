import { messageOf } from '../../src/internal.js';
import { refusal } from '../deployed.js';
import { S3Error } from './connection.js';
import { textOf } from './xml.js';

const WRONG_REGION = ['AuthorizationHeaderMalformed', 'IllegalLocationConstraintException'];
const HOST = /^[\w.-]+(:\d+)?$/;
const REGION = /^[\w-]+$/;
/** Amazon may name this endpoint for any bucket, but with the bucket in the path it serves only us-east-1. */
const GLOBAL_ENDPOINT = 's3.amazonaws.com';

/** Returns a usage error that says where the bucket is, if the store's error tells. */
export function bucketElsewhere(error: unknown, bucket: string): Error | undefined {
  if (!(error instanceof S3Error)) return undefined;
  const isRedirect = error.status >= 300 && error.status < 400;
  if (!isRedirect && !WRONG_REGION.includes(error.code)) return undefined;
  const region = regionIn(error);
  const endpoint = endpointIn(error, bucket, region);
  if (endpoint === undefined && region === undefined) return undefined;
  const address = endpoint === undefined ? `the endpoint of ${region} in --at` : `--at ${endpoint}`;
  return refusal(
    `the bucket ${bucket} is ${endpoint === undefined ? `in ${region}` : `at ${endpoint}`} (${messageOf(error)})`,
    `faultline follows no redirect. Use ${address}${region === undefined ? '' : `, and set AWS_REGION=${region}`}.`,
  );
}

function regionIn({ headers, details }: S3Error): string | undefined {
  const region = String(headers['x-amz-bucket-region'] ?? textOf(details, 'Region') ?? '');
  return REGION.test(region) ? region : undefined;
}

function endpointIn({ headers, details }: S3Error, bucket: string, region: string | undefined): string | undefined {
  const { location = '' } = headers;
  const url = URL.canParse(location) ? new URL(location) : undefined;
  const named = textOf(details, 'Endpoint') ?? url?.host ?? '';
  if (!HOST.test(named)) return undefined;
  // The requests have the bucket in their path, so it must not be in the host name too.
  const isInHost = named.startsWith(`${bucket}.`) && url?.pathname.split('/')[1] !== bucket;
  const host = isInHost ? named.slice(bucket.length + 1) : named;
  if (host === GLOBAL_ENDPOINT && region !== undefined) return `https://s3.${region}.amazonaws.com`;
  return `${url?.protocol ?? 'https:'}//${host}`;
}
