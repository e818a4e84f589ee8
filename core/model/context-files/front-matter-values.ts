/** Runs the YAML and TOML parsers on untrusted front matter, within limits that keep them linear. */

import { parse as parseToml } from 'smol-toml';
import { visit } from 'yaml';
import { parseYaml } from '../../base/parse-yaml';

export type FrontMatterValues = Readonly<Record<string, unknown>>;

/** The YAML parser is recursive, and running out of stack inside it can abort the process. */
const MAX_DEPTH = 300;
/** The parser searches the whole document for each alias, so front matter with more than this isn't parsed. */
const MAX_ALIASES = 100;

/**
 * Whether YAML may be nested too deeply to parse. This overestimates the depth: each level needs a bracket, an
 * indicator such as `- `, or more indentation, so it adds up all of those.
 */
export function isTooDeep(frontMatter: string): boolean {
  const estimateLineDepth = (line: string): number => line.search(/\S/) + line.split(/[-?:]\s/).length;
  const lineDepth = frontMatter.split('\n').reduce((maxDepth, line) => Math.max(maxDepth, estimateLineDepth(line)), 0);
  return frontMatter.split(/[[{]/).length + lineDepth > MAX_DEPTH;
}

export const isMapping = (value: unknown): value is FrontMatterValues =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Parses YAML. The caller must check {@link isTooDeep} first.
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
      // Keep a value as it was written if converting changes it. As numbers, 1.10 and 0123 would each lose a zero.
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
