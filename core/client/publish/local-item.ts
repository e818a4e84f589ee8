/** Finds the text of one of a project's own entries or rules, so that it can be edited or deleted. */
import path from 'node:path';
import { HubError } from '../../base/errors';
import type { EntryKind } from '../../entry/entry-kind';
import { ENTRY_TYPES } from '../../entry/entry-types';
import { getRuleEntryId, getRuleKey, RULE_ID_PREFIX, toRuleEntryId } from '../../entry/rule-id';
import { sha256Hex } from '../../machine/files/sha256';
import { getLineNumberAt } from '../../base/blocks';
import { getSharedContent } from '../../markdown/parse';
import { decodeTextFile } from '../../rules/base/decode';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import type { RuleFolderFile } from '../../rules/formats/rule-folder';
import { type EntryVersion, readVersions } from '../outbox/entry-versions';
import { readContextFiles } from '../project/context-file';
import { describeConflict, type EntryInFile, getLocalId } from '../project/local-entries';
import { loadLocalRules, readRuleBytes } from '../rules/rule-files';
import { readRuleVersions } from '../changes/rule-versions';
import type { HubFolder } from '../state/hub-folder';

export interface LocalItem {
  /** The ID in the file, or the ID of a rule's first version. */
  readonly id: string;
  readonly kind: EntryKind;
  readonly title: string;
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
  /** The entry's Markdown, or the rule's whole file. */
  readonly text: string;
  /** What sharing it would send. Undefined for an invalid rule. */
  readonly content: string | undefined;
}

export interface ItemLookup {
  /** Undefined if no file contains the entry or rule. */
  readonly item: LocalItem | undefined;
  /** The shared and queued versions, oldest first. */
  readonly versions: readonly EntryVersion[];
}

/** @throws HubError `bad_data` if the entry's file has a merge conflict, or if several entries match */
function selectOnlyEntry(matches: readonly EntryInFile[]): EntryInFile | undefined {
  for (const { source } of matches) {
    if (describeConflict(source.file, source.text, source.document.conflicts) !== undefined)
      throw new HubError('bad_data', `${source.file} has a merge conflict. Resolve it first.`);
  }
  if (matches.length <= 1) return matches[0];
  const places = matches.map(({ entry, source }) => `${source.file}:${getLineNumberAt(source.text, entry.span.start)}`);
  throw new HubError('bad_data', `${places.join(' and ')} have the same ID. Remove the copy in your editor first.`);
}

async function findEntry(folder: HubFolder, project: string, id: string): Promise<ItemLookup> {
  const versions = (await readVersions(folder)).get(id) ?? [];
  // The file stores the first version's ID, but the caller may have that of any version.
  const ids = new Set([id, ...versions.map((version) => version.id)]);
  const files = (await Promise.all(ENTRY_TYPES.map((type) => readContextFiles(folder.project, type)))).flat();
  const entries = files.flatMap((source) =>
    source.document.entries.map((entry) => ({ entry, id: getLocalId(entry, project), source })),
  );
  const match = selectOnlyEntry(entries.filter((entry) => ids.has(entry.id)));
  if (match === undefined) return { item: undefined, versions };
  const { type, title, span } = match.entry;
  const { file, text } = match.source;
  const line = getLineNumberAt(text, span.start);
  const texts = { text: text.slice(span.start, span.end), content: getSharedContent(match.entry) };
  return { item: { id: match.id, kind: type, title, file, line, ...texts }, versions };
}

async function findRule(folder: HubFolder, reference: string): Promise<ItemLookup> {
  const { root } = folder.project;
  const id = getRuleEntryId(reference) ?? toRuleEntryId(getRuleKey(reference), sha256Hex);
  const { localRules, chains } = await readRuleVersions(folder);
  const versions = chains.get(id) ?? [];
  const { rule, content } = localRules.get(id) ?? {};
  const hasId = ({ pathInFolder }: RuleFolderFile): boolean => {
    const name = getRuleNameFromPath(pathInFolder) ?? '';
    return name !== '' && toRuleEntryId(name, sha256Hex) === id;
  };
  // An invalid rule isn't loaded, but it is the one that most needs editing.
  const file = rule?.file ?? loadLocalRules(root).files.find(hasId)?.file;
  if (file === undefined) return { item: undefined, versions };
  const text = decodeTextFile(readRuleBytes(root, file)) ?? '';
  const title = rule?.title ?? getRuleKey(reference);
  return { item: { id, kind: 'rule', title, file: path.join(root, file), line: 1, text, content }, versions };
}

/** @param id the ID of any version of an entry or rule, or `rule:` and a rule's name */
export const findLocalItem = (folder: HubFolder, project: string, id: string): Promise<ItemLookup> =>
  id.startsWith(RULE_ID_PREFIX) ? findRule(folder, id) : findEntry(folder, project, id);

const createChangedError = ({ file }: LocalItem): HubError =>
  new HubError('locked', `${file} was changed in the meantime, so ctx left it as it is. Try again.`);

/** @throws HubError `locked` if the entry has changed since it was read */
export function selectUnchangedEntry(entries: readonly EntryInFile[], item: LocalItem): EntryInFile {
  const match = selectOnlyEntry(entries.filter(({ id }) => id === item.id));
  if (match?.source.text.slice(match.entry.span.start, match.entry.span.end) !== item.text)
    throw createChangedError(item);
  return match;
}

/** @throws HubError `locked` if the rule has changed since it was read */
export async function assertRuleUnchanged(folder: HubFolder, item: LocalItem): Promise<void> {
  if ((await findRule(folder, item.id)).item?.text !== item.text) throw createChangedError(item);
}
