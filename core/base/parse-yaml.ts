/** Parses YAML in linear time. The library's own check for duplicate keys compares each key with all earlier ones. */

import {
  type Document,
  type DocumentOptions,
  isScalar,
  parseDocument,
  type ParseOptions,
  type SchemaOptions,
  visit,
  YAMLParseError,
} from 'yaml';

interface YamlOptions extends Pick<
  ParseOptions & DocumentOptions & SchemaOptions,
  'lineCounter' | 'logLevel' | 'merge' | 'schema'
> {
  /** Keys are duplicates if this returns the same for them. */
  readonly normalizeKey?: (key: unknown) => unknown;
}

/** Adds an error for each duplicate key to a document that was parsed with `uniqueKeys: false`. */
export function reportDuplicateKeys(document: Document, normalizeKey = (key: unknown): unknown => key): void {
  visit(document, {
    Map(_key, { items }) {
      const names = new Set<unknown>();
      for (const { value, range } of items.map(({ key }) => key).filter(isScalar)) {
        const name = normalizeKey(value);
        const [start = 0, end = 0] = range ?? [];
        if (names.has(name))
          document.errors.push(new YAMLParseError([start, end], 'DUPLICATE_KEY', `"${String(value)}" is set twice`));
        names.add(name);
      }
    },
  });
}

export function parseYaml(text: string, { normalizeKey, ...options }: YamlOptions = {}): Document {
  const document = parseDocument(text, { ...options, uniqueKeys: false, prettyErrors: false });
  if (document.errors.length === 0) reportDuplicateKeys(document, normalizeKey);
  return document;
}
