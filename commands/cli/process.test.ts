import { expect, it } from 'vitest';
import { repeatedSignals } from './process.js';

const NPX = { npm_lifecycle_script: 'faultline' };

it.each([
  ['a closed window', {}, 'HUP@0 HUP@100 HUP@5000', false],
  ['a logout', {}, 'HUP@0 TERM@3000 HUP@3000', false],
  ['a logout under npx', NPX, 'TERM@0 HUP@0 TERM@20 HUP@30', false],
  ['Ctrl-C, and then a closed window', {}, 'INT@0 HUP@2000 HUP@2000', false],
  ['timeout, which signals the process and its group', {}, 'TERM@0 TERM@1', false],
  ['Ctrl-C that npx forwards', NPX, 'INT@0 INT@20', false],
  ['Ctrl-C twice', {}, 'INT@0 INT@20', true],
  ['Ctrl-C twice under npx', NPX, 'INT@0 INT@20 INT@1500', true],
  ['kill twice', {}, 'HUP@0 TERM@100 TERM@1500', true],
])('tells whether to stop immediately after %s', (_name, environment, signals, stops) => {
  let now = 0;
  const isRepeat = repeatedSignals(environment, { now: () => now * 1e6 });
  const answers = signals.split(' ').map((each) => {
    const [name, ms] = each.split('@');
    now = Number(ms);
    return isRepeat(`SIG${name}` as NodeJS.Signals);
  });
  expect(answers.indexOf(true)).toBe(stops ? answers.length - 1 : -1);
});
