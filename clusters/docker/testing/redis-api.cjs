// Sends its path to Redis as a command, such as /INCR/hits, and answers with the reply or the code of the error.
// It keeps its connection and the address of Redis, and takes one request at a time.
const { createServer } = require('node:http');
const { connect } = require('node:net');

let host = 'cache';
let redis;
let answer = () => undefined;

function connection() {
  if (redis !== undefined && !redis.destroyed) return redis;
  redis = connect(6379, host, () => (host = redis.remoteAddress));
  redis.on('data', (reply) => answer(String(reply).trim()));
  redis.on('error', (error) => answer(error.code));
  return redis;
}

createServer((request, response) => {
  const words = request.url.split('/').slice(1);
  answer = (text) => response.writableEnded || response.end(text);
  connection().write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
}).listen(3000);
