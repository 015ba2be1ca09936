import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { hide } from './hide.js';
import { forgetSecrets, knownSecrets } from './known.js';
import { PasswordList } from './password-list.js';
import { randomPartsOf } from './random.js';

beforeEach(forgetSecrets);

const bytesOf = (seed: number): Buffer => createHash('sha256').update(String(seed)).digest();
const MIXED = 'q7ZkP2xWm9RtB4vLc8NdY3hs';
const HEX = bytesOf(1).toString('hex').slice(0, 40);
const UUID = '3f2b8c1e-9d4a-4e7b-a6c5-0b1d2e3f4a5b';

function learn(name: string, value: string): void {
  knownSecrets().addPrograms([{ env: { [name]: value }, commands: [] }]);
}

describe('a setting', () => {
  it.each([
    ['MAILER', '#', MIXED],
    ['MAILER', '#', HEX],
    ['MAILER', '#', UUID],
    ['MAILER', '#', 'k7#Qp!2v$Lm9&xZ4w'],
    ['MAILER', '#', 'k3x9qa7mz2w8vb5n1c4t'],
    ['DEPLOY_PAT', '#', 'otter-wombat'],
    ['NODE_RPC', 'https://rpc.example/v3/#', HEX],
    ['MAPS', 'https://maps.example/tiles?style=dark&k=#', MIXED],
    ['JAVA_OPTS', '-Xmx1g -Dlicense=# -Dport=80', MIXED],
    ['STORAGE', 'Account=shop;Shared=#;Port=1', `${MIXED}/a+==`],
    ['ALERTS', 'https://hooks.chat.example/catch/123456/#/', 'b7xk2qe'],
    ['DSN', 'app:#@tcp(db:3306)/shop', 'otter'],
    ['DSN', 'app:#@db/shop', 'wombat'],
    ['DSN', 'app/#@orders', 'wombat'],
  ])('%s=%s has the secret %s', (name, place, secret) => {
    const value = place.replace('#', () => secret);
    learn(name, value);
    expect(hide(`got ${secret} twice`)).toBe('got *** twice');
    expect(hide(value)).toBe(place.replace('#', '***'));
  });

  it.each([
    ['CACHE', `/var/cache/${HEX}/data`],
    ['SEARCHED', `/usr/bin:/nix/store/k3x9qa7mz2w8vb5n1c4t-node/bin:./${MIXED}`],
    ['SERVER', `registry.example:5000/shop/api:${HEX}`],
    ['SERVER', `redis:7@sha256:${HEX}`],
    ['API_IMAGE', `api:${HEX}`],
    ['GITHUB_SHA', HEX],
    ['KAFKA_CLUSTER_ID', MIXED],
    ['TENANT_ID', UUID],
    ['BALANCER', `${HEX}.elb.example:443`],
    ['BACKEND', `https://${HEX}.tunnel.example/api/v1/orders`],
    ['POD', 'api-7d9f8b6c5d-x2k4j'],
    ['JAVA_OPTS', '-XX:+HeapDumpOnOutOfMemoryError -XX:G1HeapRegionSize=16m -XX:MaxRAMPercentage=75'],
    ['CIPHERS', 'TLS_AES_256_GCM_SHA384:ECDHE-RSA-AES128-GCM-SHA256'],
    ['SINCE', '2026-01-01T12:00:00.000Z'],
    ['VOTERS', '1@kafka1:9093,2@kafka2:9093'],
    ['ACTION', 'actions/checkout@v4'],
    ['PRINCIPAL', 'kafka/broker.example@EXAMPLE.COM'],
    ['CONTACT', 'mailto:sales@shop.example'],
    ['CALLBACK', 'https://shop.example/webhooks/payments'],
  ])('%s=%s has none', (name, value) => {
    learn(name, value);
    expect(hide(value)).toBe(value);
  });

  it.each(['base64', 'base64url', 'hex'] as const)('with 18 random bytes in %s is nearly always a secret', (form) => {
    const values = Array.from({ length: 1000 }, (_, seed) => bytesOf(seed).subarray(0, 18).toString(form));
    const missed = values.filter((value) => !randomPartsOf('MAILER', value).includes(value));
    expect(missed.length).toBeLessThan(20);
  });

  it('of a bundled file is searched, unless it is data or refers to a variable', () => {
    const list = new PasswordList();
    list.addSetting('MAILER', MIXED);
    list.addSetting('DSN', 'app/${DB_PASSWORD}@orders', true);
    list.addSetting('owner', UUID);
    expect(list.unnamedSecrets).toEqual([MIXED]);
  });
});

describe('a text', () => {
  it.each([
    ['dial app:#@tcp(127.0.0.1:3306)/shop failed', 'p@ss/word'],
    ['dsn=root:#@unix(/run/mysqld.sock)/shop', 'root'],
    ['{"dsn":"app:#@/shop"}', 'otter'],
    ['connecting to app/#@db:1521/orders', 'otter'],
    ['jdbc:oracle:thin:app/#@orders', 'otter'],
    ['+ sqlplus -s app/"#"@orders', 'ot/ter'],
    ['as app/#@orders', 'Xk4otter'],
    ['POST https://hooks.chat.example/services/#: 404', MIXED],
    ['POST https://chat.example/api/webhooks/1234567890/#', MIXED],
    ['Parameters: {"name"=>"bo", "password"=>"#"}', 'otter'],
    ["['db_password' => '#']", 'otter'],
    ['{:api_key=>"#"}', MIXED],
    ['    [password] => #\n', 'otter'],
    ['["password"]=>\n  string(5) "#"', 'otter'],
    ['{<<"password">> => <<"#">>}', 'otter'],
    ['Authorization: Token #', HEX],
    ['authorization: Token token="#"', MIXED],
    ['Proxy-Authorization: ApiKey #\r\n', `${MIXED}==`],
    ['[Note] A temporary password is generated for root@localhost: #\n', 'k;q&Zr,u>7"a'],
    ['The initial password for admin is #', 'Xk4otter'],
  ])('%s hides %s', (place, secret) => {
    const hidden = hide(place.replace('#', () => secret));
    expect(hidden).toBe(place.replace('#', '***'));
    expect(hide(hidden)).toBe(hidden);
  });

  it.each([
    `{"key":"${MIXED}","id":"${UUID}","commit":"${HEX}"}`,
    `POST http://localhost:3000/webhooks/${UUID}`,
    'go.etcd.io/raft/v3@v3.6.0/log.go:12 java.base/java.lang.Thread@1b6d3586 shop/Api2@latest',
    'node:rabbit@mq1 mnesia/rabbit@mq1 127.0.0.1:7000@17000 git@code.example:shop/api.git',
    'Authorization: failed because the header is missing',
    'cannot change the password for user bo: Timeout',
    'const check = (password) => password.length; tokens.map(token => token.value)',
  ])('%s stays as it is', (text) => expect(hide(text)).toBe(text));

  // Quadratic time would take minutes for each.
  it.each(['a:b@', 'a/', 'a:', 'https://hooks.a/', 'password for ', 'Authorization: '])(
    'of many %j is read',
    (piece) => {
      const text = `${piece.repeat(100_000 / piece.length)}@`;
      expect(hide(text)).not.toBe('');
      expect(randomPartsOf('A', text).length).toBeLessThan(text.length);
    },
  );
});
