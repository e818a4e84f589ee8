/** Runs the YAML and TOML parsers on untrusted front matter, within limits that keep them linear. */

import { parse as parseToml } from 'smol-toml';
import { visit } from 'yaml';
import { parseYaml } from '../../base/parse-yaml';

export type FrontMatterValues = Readonly<Record<string, unknown>>;

/** The YAML parser is recursive, and running out of stack inside it can abort the process. */
const MAX_DEPTH = 300;
/** The parser searches the document for each alias. If there are more, they are read as text. */
const MAX_ALIASES = 100;

/** Goes by an upper bound for the nesting depth. Each level takes a bracket, an indicator or more indentation. */
export function isTooDeep(frontMatter: string): boolean {
  const estimateLineDepth = (line: string): number => line.search(/\S/) + line.split(/[-?:]\s/).length;
  const lineDepth = frontMatter.split('\n').reduce((maxDepth, line) => Math.max(maxDepth, estimateLineDepth(line)), 0);
  return frontMatter.split(/[[{]/).length + lineDepth > MAX_DEPTH;
}

export const isMapping = (value: unknown): value is FrontMatterValues =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * The caller must check {@link isTooDeep} first.
 * @param merge whether `<<` adds the fields of another mapping
 * @returns undefined if the text is invalid, and null if it is valid but isn't a mapping
 */
export function parseYamlValues(frontMatter: string, merge = false): FrontMatterValues | null | undefined {
  try {
    const document = parseYaml(frontMatter, { logLevel: 'error', merge });
    if (document.errors.length > 0) return undefined;
    let aliasCount = 0;
    visit(document, {
      Alias() {
        aliasCount++;
      },
      // As numbers, the version 1.10 and the ticket 0123 would each lose a zero.
      Scalar(_key, node) {
        if (node.value !== null && JSON.stringify(node.value) !== node.source) node.value = node.source;
      },
    });
    if (aliasCount > MAX_ALIASES) return undefined;
    const values: unknown = document.toJS();
    return isMapping(values) ? values : null;
  } catch {
    return undefined;
  }
}

/** @returns undefined if the text is invalid */
export function parseTomlValues(frontMatter: string): FrontMatterValues | undefined {
  try {
    return parseToml(frontMatter, { maxDepth: MAX_DEPTH, integersAsBigInt: 'asNeeded' });
  } catch {
    return undefined;
  }
}
