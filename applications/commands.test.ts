import { describe, expect, it } from 'vitest';
import { argvOfLine } from '../src/control/shell-words.js';
import { commandsOf, refuseUnusedFunctions } from './commands.js';

const steps = (prepare: unknown) => commandsOf({ prepare }).prepare;

describe('the exports prepare and command', () => {
  it('keeps the order of a list and of an object', () => {
    expect(steps('npm run migrate')).toEqual([{ line: 'npm run migrate' }]);
    expect(steps(['a', ['b', 'c d']])).toEqual([{ line: 'a' }, { line: "b 'c d'" }]);
    expect(steps({ web: ['a', 'b'], db: 'c' })).toEqual([
      { service: 'web', line: 'a' },
      { service: 'web', line: 'b' },
      { service: 'db', line: 'c' },
    ]);
  });

  it('takes a list in command as one program with its arguments', () => {
    expect(commandsOf({ command: ['npm', 'start'] })).toEqual({ command: [{ line: 'npm start' }] });
  });

  it.each([
    ['docker compose run --rm web python manage.py migrate', { service: 'web', line: 'python manage.py migrate' }],
    ['$ sudo docker-compose -f local.yml run --rm \\\n  web rake "a b" -v', { service: 'web', line: 'rake "a b" -v' }],
    ['docker compose exec -it -u www app ./seed', { service: 'app', line: './seed', user: 'www', entrypoint: '' }],
    [
      'docker compose run -e A=b=c --workdir=/x web y',
      { service: 'web', line: 'y', env: { A: 'b=c' }, workingDir: '/x' },
    ],
    ['docker compose run --entrypoint "" web y', { service: 'web', line: 'y', entrypoint: '' }],
    ['docker compose run --rm migrate', { service: 'migrate', line: '' }],
  ])('reads %s', (pasted, step) => {
    expect(steps(pasted)).toEqual([step]);
  });

  it('splits pasted commands that follow each other', () => {
    const pasted = 'docker compose run web a && b && docker compose run api c';
    expect(steps(pasted)).toEqual([
      { service: 'web', line: 'a && b' },
      { service: 'api', line: 'c' },
    ]);
  });

  it.each([
    'docker compose up -d',
    'docker compose down -v && docker compose run web migrate',
    'docker exec shop-web-1 migrate',
    'cat dump.sql | docker compose exec -T db psql',
    'cd api && COMPOSE_FILE=x.yaml docker compose run web migrate',
  ])('refuses %s', (pasted) => {
    expect(() => steps(pasted)).toThrow(/would act on your own containers/);
  });

  it('refuses other values and unknown options, and leaves a helper function alone', () => {
    for (const value of [3, '', { web: true }, [null]]) expect(() => steps(value)).toThrow(/prepare cannot be/);
    expect(() => steps('docker compose run -v .:/x web y')).toThrow(/the option -v/);
    const exports = { prepare: () => undefined };
    expect(commandsOf(exports)).toEqual({});
    expect(() => refuseUnusedFunctions(exports, 'export function prepare() {} setup: prepare')).not.toThrow();
    expect(() => refuseUnusedFunctions(exports, 'export function prepare() {}')).toThrow(/cannot be a function/);
  });
});

describe('the arguments of a command', () => {
  it('needs no shell for words and quotes', () => {
    expect(argvOfLine(String.raw`psql -c 'select $1; ()' "a \"b\"" c\ d ""`)).toEqual([
      'psql',
      '-c',
      'select $1; ()',
      'a "b"',
      'c d',
      '',
    ]);
  });

  it.each(['a && b', 'a < dump.sql', 'a "$URL"', 'a *.sql', 'MODE=test a', 'cd api', 'a\nb', "a 'open"])(
    'gives %j to a shell',
    (line) => expect(argvOfLine(line)).toEqual(['sh', '-c', line]),
  );
});
