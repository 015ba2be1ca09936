import { describe, expect, it } from 'vitest';
import { readPage, strayCommands } from '../support/doc-commands.js';

describe('strayCommands', () => {
  it.each([
    '    faultline test',
    '    $ npx faultline test',
    '    zcat a.gz | faultline check -',
    '```\nnpm ci\n```',
    '```bash\nls\n```',
    '- Run:\n  ```sh\n  ls\n  ```',
  ])('finds the command in %j', (markdown) => {
    expect(strayCommands(markdown)).toHaveLength(1);
  });

  it('ignores prose, output and sh blocks', () => {
    const page = 'faultline runs.\n\n    faultline: error\n\n```text\n    faultline init\n```\n\n```sh\nnpm ci\n```\n';
    expect(strayCommands(page)).toEqual([]);
  });
});

describe('readPage', () => {
  it('finds commands with their lines and exit codes, and named files', () => {
    const page =
      'Text\n\n```sh\n# first\nfaultline a --b \\\n  c\nfaultline d     # finds it: exit 1\n```\n\n```yaml\n' +
      '# x.yaml\nname: x\n```\n\n```yaml\nname: y\n```\n';
    expect(readPage(page)).toEqual({
      commands: [
        { line: 6, command: 'faultline a --b   c', exitCode: 0 },
        { line: 7, command: 'faultline d', exitCode: 1 },
      ],
      files: [{ name: 'x.yaml', text: '# x.yaml\nname: x\n' }],
    });
  });

  it('gives a text block to the command directly before it', () => {
    const page = '```sh\na\nb\n```\n\n```text\nout\n```\n\n```sh\nc\n```\n\nFor example:\n\n```text\nother\n```\n';
    expect(readPage(page).commands.map(({ output }) => output)).toEqual([undefined, 'out\n', undefined]);
  });
});
