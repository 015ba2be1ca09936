/** A command that a page shows, as its reader types it. */
export interface DocCommand {
  readonly line: number;
  readonly command: string;
  /** Said by a comment behind it: `# exit 1`. */
  readonly exitCode: number;
}

/** A file that a page shows: a block whose first line is a comment with its name. */
export interface DocFile {
  readonly name: string;
  readonly text: string;
}

export interface DocPage {
  readonly commands: readonly DocCommand[];
  readonly files: readonly DocFile[];
}

const NAMED = /^(?:#|\/\/) ([\w./-]+\.(?:ya?ml|json|m?[jt]s))$/;

/**
 * The commands in ```sh blocks of a page, in their order, and the files that it shows. A line that ends in a backslash
 * goes on.
 */
export function readPage(markdown: string): DocPage {
  const commands: DocCommand[] = [];
  const files: DocFile[] = [];
  for (const match of markdown.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)) {
    const [, language, body = ''] = match;
    const name = NAMED.exec(body.split('\n')[0] ?? '')?.[1];
    const first = markdown.slice(0, match.index).split('\n').length + 1;
    if (language === 'sh') commands.push(...commandsIn(body, first));
    else if (name !== undefined) files.push({ name, text: body });
  }
  return { commands, files };
}

function commandsIn(body: string, first: number): readonly DocCommand[] {
  const found: DocCommand[] = [];
  let begun = '';
  for (const [index, text] of body.split('\n').entries()) {
    const whole = `${begun}${text}`;
    begun = whole.endsWith('\\') ? whole.slice(0, -1) : '';
    const [, command = '', comment = ''] = /^(.*?)(?:\s+#\s(.*))?$/.exec(whole) ?? [];
    if (begun !== '' || command.trim() === '' || command.startsWith('#')) continue;
    found.push({
      line: first + index,
      command: command.trim(),
      exitCode: Number(/\bexit (\d+)/.exec(comment)?.[1] ?? 0),
    });
  }
  return found;
}
