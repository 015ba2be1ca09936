import { expect, test } from 'vitest';
import { z } from 'zod';
import { compiledWhenHot } from './compiled.js';

test('a schema is compiled once, after many uses, and keeps its results', () => {
  const schema = z.strictObject({ id: z.string().transform(Number), role: z.string().default('follower') });
  const forms = [...new Set(Array.from({ length: 500 }, compiledWhenHot(schema)))];
  expect(forms).toHaveLength(2);
  expect(forms[0]).toBe(schema);
  for (const input of [{ id: '1' }, { id: 1 }, { id: '1', other: 2 }, null]) {
    const [before, after] = forms.map((form) => form.safeParse(input));
    expect(after?.data).toEqual(before?.data);
    expect(after?.error?.issues).toEqual(before?.error?.issues);
  }
});
