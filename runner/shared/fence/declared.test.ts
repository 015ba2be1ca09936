import { expect, it } from 'vitest';
import { declaredIn } from './declared.js';

it.each([
  "export const mayReach = ['a:1', '[::1]:2'];\nconst other = 'b:3';",
  "export const mayReach: string[] = [\n  'a:1',\n  '[::1]:2',\n];",
  'faultline.serve(read=read, mayReach=["a:1", "[::1]:2"], promise="linearizable")',
  '"mayReach": []string{"a:1", "[::1]:2"},',
  '.export("mayReach", List.of("a:1", "[::1]:2"))',
])('finds the entries in %s', (source) => {
  expect(declaredIn(source)).toEqual(['a:1', '[::1]:2']);
});

it.each([
  "// export const mayReach = ['a:1'];",
  "  # mayReach = ['a:1']",
  "export const mayReach = [];\nconst other = 'a:1';",
  'export const mayReach = [`${host}:1`];',
])('finds none in %s', (source) => {
  expect(declaredIn(source)).toEqual([]);
});
