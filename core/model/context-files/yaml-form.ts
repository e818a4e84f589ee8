/** Compares YAML by what it means, because formatters change its indentation, wrapping and quotes. */

import { isCollection, isScalar, parseAllDocuments, visit } from 'yaml';

/** A longer example is compared line by line, because texts are compared often and parsing is slow. */
const MAX_PARSED_CHARS = 16 * 1024;

/** Returns a form that is the same however the YAML is laid out, or undefined if the text isn't valid YAML. */
export function toYamlForm(text: string): string | undefined {
  if (text.length > MAX_PARSED_CHARS) return undefined;
  // The failsafe schema keeps every value as text, so `0.50` differs from `0.5`.
  const options = { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, logLevel: 'error' } as const;
  const structure: unknown[] = [];
  for (const document of parseAllDocuments(`${text}\n`, options)) {
    if (document.errors.length > 0) return undefined;
    visit(document, (_key, node, ancestors) => {
      if (isScalar(node)) structure.push([ancestors.length, node.value]);
      else if (isCollection(node)) structure.push(ancestors.length);
    });
  }
  // The characters stand for what the structure lacks: comments, anchors and tags.
  return JSON.stringify(structure) + text.replaceAll(/^---$|[\s'",\\]/gm, '');
}
