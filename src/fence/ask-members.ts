/**
 * faultline cannot hear what a cluster tells a program. So before it refuses a connection of one, it asks
 * the nodes itself, in the protocols whose drivers look for members. No question changes anything.
 */
import { connect } from 'node:net';
import type { Endpoint } from '../control/endpoint.js';
import { within } from '../time/within.js';
import { Announcements } from './announcements.js';
import type { Address } from './places.js';

const QUESTIONS = [
  // Redis and Sentinel.
  'CLUSTER NODES\r\nSENTINEL MASTERS\r\nINFO replication\r\n',
  // MongoDB's OP_MSG with { isMaster: 1, $db: 'admin' }.
  '\x37\0\0\0\x01\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0' +
    '\x22\0\0\0\x10isMaster\0\x01\0\0\0\x02$db\0\x06\0\0\0admin\0\0',
  // Version 4 of Kafka's Metadata, without topics.
  '\0\0\0\x0f\0\x03\0\x04\0\0\0\x01\0\0\0\0\0\0\0',
];
const ANSWER_MS = 1000;

/** Whether one of these nodes names the address as that of a member. */
export async function isNamedByNodes(address: Address, nodes: readonly Endpoint[]): Promise<boolean> {
  const names = (answer: string): boolean => {
    const announcements = new Announcements();
    announcements.hear(answer);
    return announcements.include(address, []);
  };
  const asking = nodes.flatMap((node) => QUESTIONS.map((question) => ask(node, question, names)));
  return Promise.any(asking).then(
    () => true,
    () => false,
  );
}

/** Resolves once the answer so far is the wanted one, and rejects if it never is. */
function ask({ host, port }: Endpoint, question: string, isWanted: (answer: string) => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let answer = '';
    const socket = connect({ host, port, signal: within(ANSWER_MS) });
    socket.setEncoding('latin1').on('error', reject).on('close', reject).write(question, 'latin1');
    socket.on('data', (text: string) => {
      if (isWanted((answer += text))) resolve();
    });
  });
}
