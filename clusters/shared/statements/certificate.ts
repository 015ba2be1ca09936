import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';

const TAG = { integer: 0x02, bits: 0x03, octets: 0x04, oid: 0x06, text: 0x0c, time: 0x17, list: 0x30, set: 0x31 };
const FIELD = { version: 0xa0, extensions: 0xa3, dnsName: 0x82 };
const OID = { ecdsaWithSha256: '2a8648ce3d040302', commonName: '550403', alternativeNames: '551d11' };
const VERSION_3 = 2;
const NAME = 'faultline.invalid';

/** Creates a key and a self-signed X.509 certificate in PEM. They satisfy only a client that verifies nothing. */
export function throwawayCertificate(): { readonly key: string; readonly cert: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = list(oid(OID.ecdsaWithSha256));
  const name = list(der(TAG.set, list(oid(OID.commonName), der(TAG.text, Buffer.from(NAME)))));
  const alternativeNames = der(TAG.octets, list(der(FIELD.dnsName, Buffer.from(NAME))));
  const content = list(
    der(FIELD.version, der(TAG.integer, Buffer.of(VERSION_3))),
    // The first byte keeps the serial number positive.
    der(TAG.integer, Buffer.of(1), randomBytes(8)),
    algorithm,
    name,
    list(der(TAG.time, Buffer.from('000101000000Z')), der(TAG.time, Buffer.from('491231235959Z'))),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(FIELD.extensions, list(list(oid(OID.alternativeNames), alternativeNames))),
  );
  const signature = der(TAG.bits, Buffer.of(0), sign('sha256', content, privateKey));
  const lines =
    list(content, algorithm, signature)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----', ''].join('\n'),
  };
}

const list = (...items: readonly Buffer[]): Buffer => der(TAG.list, ...items);
const oid = (hex: string): Buffer => der(TAG.oid, Buffer.from(hex, 'hex'));

function der(tag: number, ...items: readonly Buffer[]): Buffer {
  const body = Buffer.concat(items);
  return Buffer.concat([Buffer.of(tag, ...lengthBytes(body.length)), body]);
}

function lengthBytes(length: number): readonly number[] {
  if (length < 0x80) return [length];
  if (length < 0x100) return [0x81, length];
  return [0x82, length >> 8, length & 0xff];
}
