/** Parses the Markdown front matter used by static site generators, MADR, Cursor and Copilot. No I/O. */
import { parse as parseYaml } from 'yaml';
import { HubError } from '../base/errors';
import type { LabeledPart } from './labels';

const FRONT_MATTER = /^\s*(---|\+\+\+)[ \t]*\n([\s\S]*?)\n\1[ \t]*(?:\n|$)/;

function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.map(valueText).join(', ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/**
 * Quotes a value as plain text. Lines like `globs: *.ts,*.tsx` and `title: ADR: why` are common but aren't valid YAML.
 */
function loosely(line: string): string {
  const at = line.search(/[:=]/);
  const name = line.slice(0, at).trimEnd();
  const value = line.slice(at + 1).trim();
  if (at === -1 || !/^[\w-][\w -]*$/.test(name) || value === '') return line;
  return `${name}: ${/^["'[{|>]/.test(value) ? value : JSON.stringify(value)}`;
}

function valuesIn(source: string, isToml: boolean): unknown {
  const simple = source.split('\n').map(loosely).join('\n');
  try {
    return parseYaml(isToml ? simple : source);
  } catch {
    return parseYaml(simple);
  }
}

/**
 * Splits a file into its front matter fields, with lists converted to text, and its body.
 * @throws HubError `bad_data` if the front matter is neither YAML nor simple key-value lines
 */
export function readFrontMatter(text: string): { readonly settings: readonly LabeledPart[]; readonly text: string } {
  const [whole = '', mark, source] = FRONT_MATTER.exec(text) ?? [];
  // Prose between two horizontal rules isn't front matter.
  const isSettings = source?.split('\n').some((line) => /^[\w"' -]+[:=]/.test(line));
  if (source === undefined || isSettings !== true) return { settings: [], text };
  let values: unknown;
  try {
    values = valuesIn(source, mark === '+++');
  } catch (error) {
    const [why = ''] = error instanceof Error ? error.message.split('\n') : [];
    throw new HubError('bad_data', `The front matter is not valid YAML: ${why}`, { cause: error });
  }
  if (typeof values !== 'object' || values === null || Array.isArray(values)) return { settings: [], text };
  const filled = Object.entries(values as Readonly<Record<string, unknown>>);
  return {
    settings: filled
      .filter(([, each]) => each !== null && each !== '')
      .map(([name, each]) => ({ name, text: valueText(each) })),
    text: text.slice(whole.length),
  };
}
