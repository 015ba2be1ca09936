import { describe, expect, it } from 'vitest';
import { STAND_IN } from '../../../../src/internal.js';
import { scratchFolder } from '../../../../tests/support/command.js';
import { publicCopies, type UserFile } from './public-copies.js';

const { file } = scratchFolder();
const KINDS: Record<string, UserFile['kind']> = { 'c.yaml': 'compose', '.env': 'env', declared: 'secret' };

function copies(texts: Record<string, string>, env = {}) {
  const files = Object.entries(texts).map(([name, text]) => ({ path: file(name, text), kind: KINDS[name] ?? 'other' }));
  return publicCopies(files, ['DB_PASSWORD', 'P', 'TAG'], env);
}

/** § marks the password. */
const PLACES = [
  ['c.yaml', 'environment: { POSTGRES_PASSWORD: §, POSTGRES_USER: postgres }\nimage: postgres'],
  ['c.yaml', 'environment: [DB_PASSWORD=§, ALLOW_EMPTY_PASSWORD=1]'],
  ['c.yaml', 'environment:\n  DB_PASSWORD: ${P:-§}\n  OTHER_PASSWORD: ${Q:?set it}'],
  ['c.yaml', 'command: [redis-server, --requirepass, §]\ntest: ["CMD", "redis-cli", "-a", "§", "ping"]'],
  ['c.yaml', 'command:\r\n  - redis-server\r\n  - --requirepass\r\n  - "§"\r\n'],
  ['c.yaml', `environment: { X: § }\ncommand: sh -c 'redis-server --requirepass "$$X"'`],
  ['c.yaml', 'x-login: &login §\nenvironment: { DB_PASSWORD: *login }'],
  ['c.yaml', 'url: postgres://postgres:§@postgres/db'],
  ['c.yaml', 'url: "jdbc:mysql://db?password=§&ssl=false"'],
  ['c.yaml', 'command: [sh, -c, "mysql -uroot -p§; echo done"]'],
  ['c.yaml', 'image: redis\n# DB_PASSWORD: §'],
  ['.env', `export DB_PASSWORD='§'\r\nTAG=7\r\n`],
  ['redis.conf', 'requirepass §\nuser app on >§ ~* +@all\n'],
  ['init.sql', `CREATE ROLE postgres PASSWORD '§';\nALTER ROLE b PASSWORD :'pw';`],
  ['init.sh', 'X=§\nredis-cli -a "$X" ping\nexport PGPASSWORD=$(cat /run/secrets/db)\n'],
  ['init.js', `db.createUser({ user: 'postgres', pwd: '§' }); db.auth('postgres', '§');`],
  ['Dockerfile', 'FROM postgres\nENV POSTGRES_PASSWORD §\n'],
  ['rabbitmq.config', '[{rabbit, [{default_pass, <<"§">>}]}].'],
  ['defs.json', '// users\n{"password":"§"}'],
  ['users.xml', '<password>§</password>'],
  ['defs.json', '{"users":[{"name":"app","password":"§"}]}'],
  ['client.mjs', `connect({ password: process.env.P ?? '§', token: other.token, key: 'x' });`],
  ['client.mjs', `const x = '§';\nconnect({ password: x });`],
  ['client.mjs', 'connect(`mongodb://app:§@${host}:${port}/?w=1`);'],
  ['client.py', `connect(password=os.getenv('DB_PASSWORD', '§'))`],
  ['declared', '§\n'],
  ['.erlang.cookie', '§'],
] as const;

describe('public copies', () => {
  it.each(PLACES)('replace only the password in %s: %s', (name, text) => {
    for (const password of ['walnut-7f3a', 'postgres', '1234'])
      expect(copies({ [name]: text.replaceAll('§', password) }).files[0]?.text).toBe(text.replaceAll('§', STAND_IN));
  });

  it.each([
    ['c.yaml', 'command: mongod --auth --keyFile /keys/k\nsecrets: [db_password]\nx: { TLS_KEY: /certs/tls.key }'],
    [
      'c.yaml',
      'secrets:\n  db_password:\n    file: ./db_password.txt\nv: ["./password:/conf/password:ro", "./key:/k"]',
    ],
    ['c.yaml', 'environment: { PGPASSWORD: $DB_PASSWORD, POSTGRES_HOST_AUTH_METHOD: trust }'],
    ['pg_hba.conf', 'host all all all password\nhost replication all all md5\n'],
    ['init.sh', 'initdb --auth=trust --pwfile=/pw\nredis-cli -a "$pw" --no-auth-warning ping'],
  ])('keep %s without a password: %s', (name, text) => {
    expect(copies({ [name]: text }).files[0]?.text).toBe(text);
  });

  it('replace a password with punctuation in all its spellings', () => {
    const { files, variables } = copies(
      {
        'c.yaml': `command: [redis-server, --requirepass, '\${P}']\na: 'it''s;a$$b c'`,
        'x.txt': 'a it%27s%3Ba%24b%20c',
      },
      { P: "it's;a$b c", TAG: '7' },
    );
    expect(files.map(({ text }) => text?.split('\n').at(-1))).toEqual([`a: '${STAND_IN}'`, `a ${STAND_IN}`]);
    expect(variables).toEqual({ P: STAND_IN, TAG: '7' });
  });

  it('replace a variable that only a client uses as a password', () => {
    expect(copies({ 'c.mjs': 'open({ password: process.env.P })' }, { P: 'abc' }).variables).toEqual({ P: STAND_IN });
  });

  it('drop the unused variables and the comments of an env file', () => {
    expect(copies({ '.env': '# old: abc\nBILLING=live-81\rV=7\nTAG=$V' }).files[0]?.text).toBe('V=7\nTAG=$V\n');
  });

  it('replace a key file, and withhold what cannot be replaced', () => {
    const pem = '-----BEGIN PRIVATE KEY-----\nMIIEvQ\n-----END PRIVATE KEY-----';
    const { files } = copies({
      rs0: `${'aB3+'.repeat(16)}\nZm9v\n`,
      'tls.pem': pem,
      '.pgpass': '*:*:*:app:walnut\n',
      'store.jks': '\0\u0001',
      'x.conf': `tls "${pem}"\nuser app on #${'ab'.repeat(32)}`,
    });
    expect(files.map(({ text, lack }) => [text, lack !== undefined])).toEqual([
      [`${STAND_IN}\n`, false],
      [undefined, true],
      [undefined, true],
      [undefined, true],
      ['tls "REMOVED"\nuser app on REMOVED', true],
    ]);
  });
});
