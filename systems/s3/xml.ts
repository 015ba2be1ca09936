/** Reads the XML of S3's answers, and writes that of its requests. */
import { isRecord } from '../../src/internal.js';

/** The children of an element by name. Every text stays a string. */
export type Xml = Readonly<Record<string, unknown>>;

/** Returns the name and the children of a document's root. Both are empty if the body is not XML. */
export async function parseXml(body: Buffer): Promise<{ readonly name: string; readonly root: Xml }> {
  const { XMLParser } = await import('fast-xml-parser');
  // Go writes the quotes of an ETag as numeric entities.
  const parser = new XMLParser({ parseTagValue: false, ignoreDeclaration: true, htmlEntities: true });
  try {
    const [name = '', root] = Object.entries(parser.parse(body) as Xml)[0] ?? [];
    return { name, root: isRecord(root) ? root : {} };
  } catch {
    return { name: '', root: {} };
  }
}

export function textOf(parent: Xml, name: string): string | undefined {
  const text = parent[name];
  return typeof text === 'string' && text !== '' ? text : undefined;
}

export function childrenOf(parent: Xml, name: string): readonly Xml[] {
  return [parent[name]].flat().filter(isRecord);
}

/** A list becomes repeated elements. */
export async function buildXml(name: string, root: Xml): Promise<Buffer> {
  const { XMLBuilder } = await import('fast-xml-parser');
  return Buffer.from(new XMLBuilder().build({ [name]: root }));
}
