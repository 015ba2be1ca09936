/** Remembers which histories a Recorder has seen happen. Their reads cannot have been lost on the way. */
const RECORDINGS = new WeakSet<readonly unknown[]>();

export function newRecording<Event>(): Event[] {
  const events: Event[] = [];
  RECORDINGS.add(events);
  return events;
}

export function isRecorded(history: readonly unknown[]): boolean {
  return RECORDINGS.has(history);
}
