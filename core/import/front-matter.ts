/** Reads the settings at the beginning of a Markdown file, as web sites, MADR, Cursor and Copilot write them. Pure. */
import { parse as parseYaml } from 'yaml';
import { HubError } from '../base/errors';
import type { LabeledPart } from './labels';

const FRONT_MATTER = /^\s*(---|\+\+\+)[ \t]*\n([\s\S]*?)\n\1[ \t]*(?:\n|$)/;

function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.map(valueText).join(', ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** `globs: *.ts,*.tsx` and `title: ADR: why` are no YAML, but everybody writes them: such a value is plain text. */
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

/** @returns the settings, a list in words, and the text below @throws HubError `bad_data` when it is neither YAML nor simple lines */
export function readFrontMatter(text: string): { readonly settings: readonly LabeledPart[]; readonly text: string } {
  const [whole = '', mark, source] = FRONT_MATTER.exec(text) ?? [];
  // Text between two rules is no front matter.
  const isSettings = source?.split('\n').some((line) => /^[\w"' -]+[:=]/.test(line));
  if (source === undefined || isSettings !== true) return { settings: [], text };
  let values: unknown;
  try {
    values = valuesIn(source, mark === '+++');
  } catch (error) {
    const [why = ''] = error instanceof Error ? error.message.split('\n') : [];
    throw new HubError('bad_data', `Its front matter is not valid YAML: ${why}`, { cause: error });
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
