/** Parses and updates `.context/project.yml` as people type and paste it. */

import { type Document, isMap, isNode, isScalar, isSeq, LineCounter } from 'yaml';
import { decodeLeniently } from '../../base/decode';
import { parseYaml } from '../../base/parse-yaml';

/** People write these by hand, perhaps before the project has a name. */
export const OPTION_KEYS = ['defaultBranch', 'records', 'decisions', 'guides', 'excludeGuides'] as const;
const KEYS = ['name', 'origin', 'folder', ...OPTION_KEYS] as const;
export type SettingKey = (typeof KEYS)[number];

const LIST_KEYS: readonly SettingKey[] = ['records', 'guides', 'excludeGuides'];

export interface SettingItem {
  /** Undefined if the item is empty, or isn't text. */
  readonly text: string | undefined;
  readonly line: number;
}

export interface Settings {
  readonly get: (key: SettingKey) => string | undefined;
  /** Reads a setting that has one value or a list of them. */
  readonly list: (key: SettingKey) => readonly string[];
  /** Like `list`, for a caller that reports unusable items. */
  readonly listItems: (key: SettingKey) => readonly SettingItem[];
  readonly unknownKeys: readonly SettingItem[];
  /** The keys that ctx doesn't know, or whose values it can't use. */
  readonly ignoredKeys: readonly string[];
}

/** Finds the setting that a name means, so that `default_branch` and `Default Branch` work too. */
const toKey = (name: string): SettingKey | undefined =>
  KEYS.find((key) => key.toLowerCase() === name.replaceAll(/[-_ ]/g, '').toLowerCase());

/** Replaces what looks right on a screen, but means something else in YAML. */
const normalize = (text: string): string =>
  text
    // Invisible characters, unusual spaces and unusual line breaks
    .replaceAll(/[\u00AD\u200B\u200E\u200F\u2060\uFEFF]/g, '')
    .replaceAll(/[\p{Zs}\t]/gu, ' ')
    .replaceAll(/\r\n?|[\u2028\u2029]/g, '\n')
    // `name=shop` and `name:shop`
    .replaceAll(/^( *)([a-z][\w -]{0,30})[:=\uFF1A] */gim, (start, indent: string, name: string) =>
      toKey(name) === undefined ? start : `${indent}${name.trim()}: `,
    )
    // Curly quotes around a value
    .replaceAll(/(?<=[:-] )[“„‘]([^\n"“„‘”’]*)[”“’]/g, '"$1"');

interface ParsedFile {
  readonly document: Document;
  readonly toItem: (node: unknown) => SettingItem;
}

function parse(bytes: Uint8Array): ParsedFile | undefined {
  const text = normalize(decodeLeniently(bytes));
  // A pasted line often brings an indent along.
  for (const candidate of [text, text.replaceAll(/^ +(?=[\w-]+: )/gm, '')]) {
    const lineCounter = new LineCounter();
    // The failsafe schema reads every value as text, including a name such as 2048.
    const document = parseYaml(candidate, { schema: 'failsafe', lineCounter });
    const toItem = (node: unknown): SettingItem => ({
      // An unquoted `!glob` is a tag.
      text: isNode(node) && node.tag?.startsWith('!') === true ? undefined : toText(node),
      line: lineCounter.linePos((isNode(node) ? node.range?.[0] : undefined) ?? 0).line,
    });
    if (document.errors.length === 0 && (isMap(document.contents) || toText(document.contents) === undefined))
      return { document, toItem };
  }
  return undefined;
}

/** @returns undefined if the node is blank, or isn't text */
function toText(node: unknown): string | undefined {
  if (!isScalar(node) || typeof node.value !== 'string') return undefined;
  const text = node.value.trim();
  return text === '' ? undefined : text;
}

const listPairs = ({ contents }: Document): readonly (readonly [name: string, value: unknown, key: unknown])[] =>
  isMap(contents) ? contents.items.map(({ key, value }) => [toText(key) ?? '', value, key]) : [];

/** Finds the line that makes {@link parseSettings} reject a file. */
export function findSyntaxErrorLine(bytes: Uint8Array): number {
  const lineCounter = new LineCounter();
  const normalizeKey = (key: unknown): unknown => toKey(String(key)) ?? key;
  const [error] = parseYaml(normalize(decodeLeniently(bytes)).trimEnd(), {
    schema: 'failsafe',
    lineCounter,
    normalizeKey,
  }).errors;
  return error === undefined ? 1 : lineCounter.linePos(error.pos[0]).line;
}

/** @returns undefined if the file isn't valid YAML */
export function parseSettings(bytes: Uint8Array): Settings | undefined {
  const parsed = parse(bytes);
  if (parsed === undefined) return undefined;

  const { document, toItem } = parsed;
  const items = new Map<SettingKey, readonly SettingItem[]>();
  const unknownKeys: SettingItem[] = [];
  const values = new Map<SettingKey, readonly string[]>();
  const ignoredKeys: string[] = [];
  for (const [name, value, keyNode] of listPairs(document)) {
    const key = toKey(name);
    if (key === undefined) {
      unknownKeys.push(toItem(keyNode));
      ignoredKeys.push(name);
      continue;
    }

    const nodes = LIST_KEYS.includes(key) && isSeq(value) ? value.items : [value];
    items.set(key, [...(items.get(key) ?? []), ...nodes.map(toItem)]);
    if (!nodes.every(isScalar)) {
      ignoredKeys.push(name);
      continue;
    }

    // Two spellings of one key are as invalid as a repeated key.
    if (values.has(key)) return undefined;
    const texts = nodes.map(toText).filter((text) => text !== undefined);
    values.set(key, texts);
  }

  return {
    get: (key) => values.get(key)?.[0],
    list: (key) => values.get(key) ?? [],
    listItems: (key) => items.get(key) ?? [],
    unknownKeys,
    ignoredKeys,
  };
}

/**
 * Sets or removes settings, and keeps the others and the comments.
 * @returns undefined if the file isn't valid YAML
 */
export function updateSettings(
  bytes: Uint8Array,
  changes: Readonly<Partial<Record<SettingKey, string | undefined>>>,
): string | undefined {
  const document = parse(bytes)?.document;
  if (document === undefined) return undefined;
  if (!isMap(document.contents)) document.contents = document.createNode({});
  for (const [key, value] of Object.entries(changes)) {
    const [name = key] = listPairs(document).find(([candidate]) => toKey(candidate) === key) ?? [];
    if (value === undefined) document.delete(name);
    else document.set(name, value);
  }
  const text = document.toString({ lineWidth: 0 });
  return decodeLeniently(bytes).includes('\r\n') ? text.replaceAll('\n', '\r\n') : text;
}
