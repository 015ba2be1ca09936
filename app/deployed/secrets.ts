import type { Node } from '../../src/control/cluster.js';

const SECRET_NAME = /pass|.pwd|secret|token|credential|cookie|auth$|key$/i;
const NOT_SECRET_NAME = /^OLDPWD$|ALLOW_EMPTY|[_-]file$/i;
const EMBEDDED_PASSWORD = /:\/\/[^\s:/@]*:([^\s/]+)@|(?:pass|password|auth)[= ]["']?([^\s"';&]+)/gi;
/** Shorter secrets are hidden only as whole words, or they would garble every message. */
const SHORT = 6;

/** Returns a function that hides the passwords from the nodes' environments and command lines, and from our own. */
export function secretHider(nodes: readonly Node[]): (text: string) => string {
  const variables = [process.env, ...nodes.map(({ instance }) => instance?.env ?? {})].flatMap((env) =>
    Object.entries(env).map(([name, value = '']) => ({ name, value })),
  );
  const named = variables.filter(({ name }) => SECRET_NAME.test(name) && !NOT_SECRET_NAME.test(name));
  const texts = [
    ...variables.map(({ value }) => value),
    ...nodes.map(({ instance }) => instance?.argv.join(' ') ?? ''),
  ];
  const embedded = texts.flatMap((text) => [...text.matchAll(EMBEDDED_PASSWORD)].map(([, a, b]) => a ?? b ?? ''));
  const forms = [...named.map(({ value }) => value), ...embedded]
    .filter((secret) => !/^(\d?|true|false|yes|no)$/i.test(secret))
    .flatMap((secret) => [secret, encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1)]);
  const patterns = [...new Set(forms)]
    .sort((a, b) => b.length - a.length)
    .map((form) => {
      const literal = form.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
      return form.length < SHORT ? `(?<!\\w)${literal}(?!\\w)` : literal;
    });
  const inUrl = String.raw`(?<=://[^\s:/@]{0,99}:)[^\s/]+(?=@)`;
  const inHeader = String.raw`(?<=\bBasic )[\w+/]{12,}=*`;
  const pattern = new RegExp([...patterns, inUrl, inHeader].join('|'), 'g');
  return (text) => text.replace(pattern, '***');
}
