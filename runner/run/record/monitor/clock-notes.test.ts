import { describe, expect, it } from 'vitest';
import { ClockNotes, offsetMs } from './clock-notes.js';

describe('ClockNotes', () => {
  it('ignores changes that slow responses explain', () => {
    const notes = new ClockNotes();
    expect(notes.due({ n1: 0 }, 0)).toBe(true);
    expect(notes.due({ n1: 4 }, 1e8)).toBe(false);
    expect(notes.due({ n1: 5.1 }, 2e8)).toBe(true);
    expect(notes.due({ n1: 5.1 }, 11e8)).toBe(false);
    expect(notes.due({ n1: 5.1 }, 12e8)).toBe(true);
  });

  it('records nothing until a node has responded', () => {
    const notes = new ClockNotes();
    expect(notes.due({}, 0)).toBe(false);
    expect(notes.due({ n1: 0 }, 1)).toBe(true);
    expect(notes.due({}, 2)).toBe(true);
  });
});

describe('offsetMs', () => {
  it('uses the midpoint of the round trip and rounds to a tenth', () => {
    expect(offsetMs(1500, 1000, 1001)).toBe(499.5);
    expect(offsetMs(1000, 1000, 1010)).toBe(-5);
  });
});
