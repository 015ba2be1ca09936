/* Drives the streaming readers over a whole text at once. */
import type { Op } from '../../../../src/history/op.js';
import type { ImportOptions } from '../assemble.js';
import { EdnReader, type EdnValue } from '../edn.js';
import { EdnEvents } from '../jepsen-edn.js';
import { LogEvents } from '../jepsen-lines.js';

export function readEdn(text: string, source: string): readonly EdnValue[] {
  const reader = new EdnReader(text, { source });
  const forms: EdnValue[] = [];
  while (reader.peek() !== undefined) forms.push(reader.next());
  return forms;
}

export function readJepsenEdn(text: string, options: ImportOptions): readonly Op[] {
  return [...new EdnEvents(options).feed(text, true)];
}

export function readJepsenLog(text: string, options: ImportOptions): readonly Op[] {
  const events = new LogEvents(options);
  const ops = text.split('\n').flatMap((line, i) => events.read(line, i + 1) ?? []);
  events.end();
  return ops;
}
