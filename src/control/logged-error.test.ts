import { describe, expect, it } from 'vitest';
import { loggedError, quoteOfOutput, quoteOfServer } from './logged-error.js';

const DJANGO = `Internal Server Error: /votes/1
Traceback (most recent call last):
  File "/usr/lib/python3/django/db/backends/utils.py", line 84, in _execute
    return self.cursor.execute(sql, params)
psycopg2.errors.UndefinedTable: relation "polls_vote" does not exist

The above exception was the direct cause of the following exception:

Traceback (most recent call last):
  File "/app/polls/views.py", line 9, in vote
    raise dj_exc_value.with_traceback(traceback) from exc_value
django.db.utils.ProgrammingError: relation "polls_vote" does not exist
LINE 1: SELECT 1 FROM "polls_vote"
                      ^
[01/Jan/2027 10:00:00] "POST /votes/1 HTTP/1.1" 500 145`;

const RAILS = `[a1] Started POST "/votes" for 172.18.0.1
[a1] Completed 500 Internal Server Error in 3ms (ActiveRecord: 0.4ms)
[a1] NoMethodError (undefined method 'count' for nil):
[a1] app/controllers/votes_controller.rb:4:in 'create'`;

const NODE = `/commands/server.js:3
  throw new TypeError('port is missing');
  ^
\u001B[31mTypeError: port is missing\u001B[0m
    at Object.<anonymous> (/commands/server.js:3:9)

Node.js v22.1.0
npm error Lifecycle script \`start\` failed with error:`;

const LARAVEL = String.raw`[2027-01-01 10:00:00] local.ERROR: Table 'shop.votes' doesn't exist {"exception":"[object] (
[stacktrace]
#0 /var/www/vendor/Illuminate/Database/Connection.php(779): runQueryCallback()
"}`;

const PRISMA = `PrismaClientKnownRequestError:
Invalid \`prisma.vote.count()\` invocation:

The table \`public.Vote\` does not exist in the current database.
    at handleRequestError (/app/node_modules/client.js:1:1) {
  code: 'P2021'
}`;

const PINO = `{"level":50,"err":{"type":"DatabaseError","message":"deadlock detected"},"msg":"request failed"}
{"level":30,"res":{"statusCode":500},"msg":"request errored"}`;

describe('the error in a log', () => {
  it.each([
    [DJANGO, 'django.db.utils.ProgrammingError: relation "polls_vote" does not exist', 'python manage.py migrate'],
    [RAILS, expect.stringMatching(/^\[a1\] NoMethodError \(undefined method 'count' for nil\): .*:4/), undefined],
    [NODE, 'TypeError: port is missing', undefined],
    [LARAVEL, "[2027-01-01 10:00:00] local.ERROR: Table 'shop.votes' doesn't exist", 'php artisan migrate --force'],
    [PRISMA, 'The table `public.Vote` does not exist in the current database.', 'npx prisma migrate deploy'],
    [PINO, 'DatabaseError: deadlock detected', undefined],
    [
      'ERROR:  relation "votes" does not exist\nLINE 1: table votes',
      expect.stringMatching(/^ERROR/),
      'npm run migrate',
    ],
    ["boot.rb:3:in 'fetch': key not found (KeyError)\n\tfrom a.rb:1", expect.stringMatching(/KeyError/), undefined],
    ['sh: 1: nest: not found', 'sh: 1: nest: not found', undefined],
  ])('is found in log %#', (log, text, migration) => {
    const error = loggedError(log);
    expect([error?.text, error?.migration]).toEqual([text, migration]);
  });

  it('is the latest one', () => {
    expect(loggedError(`${DJANGO}\nKeyError: 'name'`)).toEqual({ text: "KeyError: 'name'", isDefinite: true });
  });

  it('is neither a status, a warning nor a count', () => {
    const lines = ['Found 0 errors.', 'DeprecationWarning: cannot last', 'GET /error 500 3 ms', '{"level":"info"}'];
    expect(loggedError(lines.join('\n'))).toBeUndefined();
  });

  it('replaces the trace in the quote of a server, but not what the server said later', () => {
    expect(quoteOfServer(NODE, 8)).toBe('. It logged:\n  TypeError: port is missing');
    expect(quoteOfServer(`${NODE}\nNo license`, 8)).toMatch(/is missing\n {2}and then: No license$/);
  });

  it('is quoted although buffered output has pushed it up', () => {
    const log = `Errno::EACCES: db/schema.rb\n${'== migrated\n'.repeat(50)}`;
    expect(quoteOfOutput(log, 5)).toMatch(
      /^\. Its last output:\n {2}Errno::EACCES: db\/schema.rb\n {2}…\n {2}== migrated/,
    );
  });

  it('has no password', () => {
    expect(loggedError('Error: no route to postgres://shop:open-sesame@db/shop')?.text).not.toContain('sesame');
  });
});
