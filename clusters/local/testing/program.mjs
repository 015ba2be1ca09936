// The program for test nodes. The arguments select a mode:
//   serve PORT    Answers `pong` on every connection.
//   family PORT   Serves, starts a child and prints its PID.
//   strays PORT   Serves, starts children outside its process group and prints their PIDs.
//   breed PORT    Serves while processes in separate sessions keep forking.
//   die CODE      Prints a message and exits.
//   deaf PORT     Serves and ignores SIGTERM.
//   clock PORT    Answers with its wall and monotonic time in milliseconds.
//                 Starts a child that shares no memory with it, and prints its PID.
//   sync PORT     Serves, keeps appending to a file and prints how long each fsync took. Exits if one fails.
import { spawn } from 'node:child_process';
import console from 'node:console';
import { appendFileSync, fdatasync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { setTimeout } from 'node:timers';

const [what, argument] = process.argv.slice(2);
process.stdin.resume();

if (what === 'die') {
  console.error('no such luck');
  process.exit(Number(argument));
}
if (what === 'family') {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
  console.log(`child ${child.pid}`);
}
if (what === 'strays') {
  const idle = 'setInterval(() => {}, 1000)';
  const say = (child) => console.log(`child ${child.pid}`);
  // Identifiable only by its parent.
  say(spawn(process.execPath, ['-e', idle], { stdio: 'ignore', detached: true, env: {} }));
  // Identifiable only by its environment, because its parent exits.
  const daemon =
    `const { spawn } = require('node:child_process'); console.log('child ' + spawn(process.execPath, ['-e', ` +
    `'${idle}'], { stdio: 'ignore', detached: true }).pid); process.exit()`;
  spawn(process.execPath, ['-e', daemon], { stdio: ['ignore', 'inherit', 'inherit'], detached: true });
}
if (what === 'breed')
  spawn('sh', ['-c', 'while :; do setsid sh -c "sleep 0.01 & sleep 0.02 & sleep 0.02"; done'], {
    stdio: 'ignore',
    detached: true,
  });
if (what === 'clock') {
  const environment = { ...process.env };
  delete environment.FAKETIME_SHARED;
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore', env: environment });
  console.log(`child ${child.pid}`);
}
if (what === 'sync') {
  const file = openSync('synced', 'a');
  const again = () => {
    appendFileSync('synced', 'x');
    const began = performance.now();
    fdatasync(file, (error) => {
      console.log(error === null ? `fsync ${Math.round(performance.now() - began)}` : `failed ${error.code}`);
      if (error !== null) process.exit(3);
      setTimeout(again, 5);
    });
  };
  again();
}
if (what === 'deaf') process.on('SIGTERM', () => console.log('what?'));
console.log(
  `run ${process.env.FAULTLINE_RUN} node ${process.env.FAULTLINE_NODE} extra ${process.env.EXTRA} home ` +
    `${process.env.HOME} secret ${process.env.SECRET}`,
);
createServer((socket) => {
  socket.on('error', () => {});
  socket.on('data', () => socket.write(what === 'clock' ? `${Date.now()} ${performance.now()}\n` : 'pong'));
}).listen({ host: '127.0.0.1', port: Number(argument) }, () => console.log('ready'));
