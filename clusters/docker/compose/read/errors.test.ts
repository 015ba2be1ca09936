import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { FaultlineError } from '../../../../src/internal.js';
import { hiderOf } from './errors.js';
import { resolveProject, type Compose } from './resolve.js';
import { describeBlanks } from './unset.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-errors-'));
afterAll(() => rmSync(root, { recursive: true }));

const service = (lines: string): string => `services:\n  shop:\n    ${lines.replaceAll('\n', '\n    ')}\n`;
const warning = (name: string): string =>
  `time="now" level=warning msg="The \\"${name}\\" variable is not set. Defaulting to a blank string."\n`;

/** Resolves a project with a Compose that prints `stderr`, as 2.26 or 5.5 does for it. Returns what the user reads. */
async function outputFor(files: Readonly<Record<string, string>>, stderr: string, { fails = true } = {}) {
  const folder = mkdtempSync(join(root, 'project'));
  for (const [name, text] of Object.entries({ 'compose.yaml': service('image: redis'), ...files }))
    writeFileSync(join(folder, name), text);
  const compose: Compose = async (_, options) => {
    options?.onStderr?.(stderr.replace('DIR', folder));
    if (fails) throw new Error('failed');
    return '{}';
  };
  const text = await resolveProject(compose, [folder]).then(
    ({ blanks }) => describeBlanks(blanks, (name) => name === 'shop') ?? '',
    ({ message, hint }: FaultlineError) => `${message}\n${hint}`,
  );
  const output = text.replaceAll(folder, '');
  expect(output).not.toMatch(/Zq7|Xk4|wombat|otter/);
  return output;
}

describe('a broken .env', () => {
  const name = (text: string): string => `line 2: unexpected character "!" in variable name "${text}"`;

  it.each([
    [
      'A=1\nPASS="Zq7wombat\nB_PASS=Xk4otter\n',
      'line 4: unterminated quoted value "Zq7wombat',
      'line 2: the value of PASS has no closing',
    ],
    ['PASS="Zq7wombat\r\nB_PASS="Xk4otter!"\r\n', name('Xk4otter!'), 'line 1: the value of PASS has no closing quote'],
    ['KEY="a\nb"\n\nPASS="Zq7"wombat!"', name('wombat!'), 'line 4: the value of PASS goes on after its closing quote'],
    ['PASS=\nZq7_wombat!otter=', name('Zq7_wombat!otter='), 'line 2: it does not have the form NAME=value'],
    ['\uFEFF# a\nDB_PASS Zq7wombat!', name('DB_PASS Zq7wombat!'), 'line 2: the setting of DB_PASS does not have'],
    ['PASS=Zq7${wombat', 'Invalid template: "Zq7${wombat"', 'line 1: the value of PASS has a ${ that'],
    ['PASS=Zq7${wombat?otter}', 'required variable wombat is missing a value: otter', 'line 1: the value of PASS'],
    ['P\0A\0S\0S\0', name('\\x00Zq7wombat'), 'is not UTF-8 text'],
    ['PASS=Zq7wombat', 'line 1: a new complaint about Zq7wombat', 'line 1: Compose cannot read it'],
  ])('is explained without its values: %j', async (text, stderr, expected) => {
    expect(await outputFor({ '.env': text }, `failed to read DIR/.env: ${stderr}`)).toContain(expected);
  });
});

describe('a broken compose file', () => {
  const badDollar = (path: string, value: string): string =>
    `invalid interpolation format for services.shop.${path}.\nYou may need to escape any $ with another $.\n${value}`;

  it.each([
    [
      'environment:\n- X=Zq7${wombat',
      badDollar('environment.[]', 'X=Zq7${wombat'),
      'line 4: the value of services.shop.environment.X has',
    ],
    ['command: ["Zq7=${"]', badDollar('command.[]', 'Zq7=${'), 'line 3: the value of services.shop.command has'],
    [
      'environment:\n  X: *Zq7wombat',
      "yaml: unknown anchor 'Zq7wombat' referenced",
      'line 4: a value that begins with *',
    ],
    ['environment:\n  X: !!int Zq7wombat', 'cannot decode !!str `Zq7wombat` as a !!int', '!!str *** as a !!int'],
    ['X: {{ Zq7 }}', 'invalid map key: map[string]interface {}{"Zq7":interface {}(nil)}', 'invalid map key'],
    ['ports:\n- DB_PASSWORD=Zq7wombat:Xk4otter', 'invalid containerPort: Xk4otter', 'invalid containerPort: ***'],
    ['ports:\n- --requirepass\n- Zq7wombat', 'invalid containerPort: Zq7wombat', 'invalid containerPort: ***'],
    ['read_only: ${SHOP_PASSWORD}', `${warning('otter')}invalid boolean: Zq7wombat`, 'invalid boolean: ***'],
    [
      'secrets: [login]\nenvironment: [PASS=shop]',
      'service "shop" refers to undefined secret login',
      '"shop" refers to undefined secret login',
    ],
    [
      'image: ${SHOP_IMAGE}',
      `${warning('SHOP_IMAGE')}has neither an image nor a build context`,
      'SHOP_IMAGE is not set',
    ],
    ['image: redis\n\tuser: app', 'yaml: line 4: found character that cannot start any token', 'line 4, has a tab'],
    ['secrets:\n- a_password\n- b_password', 'refers to undefined secret b_password', 'undefined secret b_password'],
  ])('is explained without its passwords: %j', async (lines, stderr, expected) => {
    const files = { 'compose.yaml': service(lines), '.env': 'SHOP_PASSWORD=Zq7wombat$otter' };
    expect(await outputFor(files, stderr)).toContain(expected);
  });
});

it.each([
  ['image: $SHOP_IMAGE\nuser: ${SHOP_PASS}', '', ['SHOP_IMAGE', 'SHOP_PASS'], /^SHOP_PASS and SHOP_IMAGE are not set/],
  ['user: ${SHOP_PASS}', 'SHOP_PASS=', [], /^SHOP_PASS is not set/],
  ['environment: [SHOP_PASS]', '', [], /^SHOP_PASS is not set/],
  ['user: ${SHOP_PASS:-}\nenvironment: [SHOP_MODE]', '', [], /^$/],
  ['user: ${SHOP_PASS}', 'SHOP_PASS=Zq7$wombat', ['wombat'], /\.env, line 1: Compose takes a \$ in SHOP_PASS for/],
  ['environment:\n  PASS: $wombat', '', ['wombat'], /compose.yaml, line 4: Compose takes a \$ in PASS for/],
  ['user: ${SHOP_URL}', 'SHOP_URL=http://$SHOP_HOST', ['SHOP_HOST'], /^SHOP_HOST is not set/],
  ['extends: other', '', ['OTHER_PASS'], /^OTHER_PASS is not set/],
  ['image: redis', '', ['OTHER_PASS'], /^$/],
])('names what is left empty in %j with %j', async (lines, dotenv, unset, expected) => {
  const files = { 'compose.yaml': `${service(lines)}  other: { user: $OTHER_PASS }`, '.env': dotenv };
  expect(await outputFor(files, unset.map(warning).join(''), { fails: false })).toMatch(expected);
});

it('hides the passwords of a project in the output of a build', () => {
  const file = join(root, 'secret');
  writeFileSync(file, 'Yy5badger\n');
  const services = {
    db: { environment: { PASS: 'Zq7$$wombat' } },
    app: { build: { args: { NPM_TOKEN: 'Xk4otter' } } },
  };
  const hide = hiderOf([JSON.stringify({ services, secrets: { login: { file } } })], {});
  expect(hide('RUN fetch Zq7$wombat Xk4otter Yy5badger')).toBe('RUN fetch *** *** ***');
});
