import { readFileSync } from 'node:fs';
import { format } from 'node:util';
import type { Node } from '../../src/control/cluster.js';
import { PasswordList } from '../../src/secrets/password-list.js';
import { redactor } from '../../src/secrets/passwords.js';

type Hider = (text: string) => string;

/** Returns a function that hides the passwords of the nodes' project, those in our own environment, and `more`. */
export function secretHider(nodes: readonly Node[], more: readonly string[] = []): Hider {
  const instances = nodes.flatMap(({ instance }) => instance ?? []);
  const programs = instances.map(({ env, argv, service }) => ({ env, commands: [argv], names: [service] }));
  const hide = redactor([{ env: process.env, commands: [] }, ...programs], more);
  return (text) => hide(instances[0]?.redact?.(text) ?? text);
}

/** The console's own methods, before any were replaced. */
let printers: Partial<Console> | undefined;

/**
 * Like `secretHider`, and also for the passwords that a client file contains. From now on, they are hidden too in what
 * the file and its driver print with `console`, which faultline itself does not use.
 */
export function clientHider(path: string, nodes: readonly Node[] = []): Hider {
  const hide = secretHider(nodes, passwordsIn(path));
  printers ??= { ...console };
  const plain = printers;
  for (const level of ['debug', 'log', 'info', 'warn', 'error'] as const)
    Object.assign(console, { [level]: (...parts: unknown[]) => plain[level]?.(hide(format(...parts))) });
  return hide;
}

function passwordsIn(path: string): string[] {
  try {
    return PasswordList.inCode(readFileSync(path, 'utf8'));
  } catch {
    return [];
  }
}
