/**
 * Finds the entry or rule that a user means by an identifier, such as `#12`, `ADR-3`, an ID or a part of one. It also
 * finds this project's entries that only the hub or the outbox has. `Checkout.identify` calls this.
 */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { findPathWithin } from '../../machine/files/relative-path';
import { type LookupPolicy, matchEntry, parseIdentifier, toRuleId } from '../../machine/lookup/find-entry';
import { getRuleEntryId, isRuleEntryId } from '../../model/entry/rule-id';
import type { EntryView } from '../../reading/view/entry-view';
import { parseRecordReferences } from '../../reading/view/record-reference';
import { MIN_PREFIX_LENGTH } from '../catalog/short-ids';
import { viewOutbox } from '../outbox/outbox-view';
import { hasRuleFiles } from '../rules/has-rule-files';
import { listConnectedProjects } from '../state/connected-projects';
import { readConnection } from '../state/connection-file';
import { findHubFolder } from '../state/hub-folder';
import { LoadedProject } from './loaded-project';

export type Identity =
  | {
      readonly owner: 'this project';
      readonly id: string;
      /**
       * Whether the match may be an accident, because the text is only a part of an ID. For example, a mistyped number
       * can be the start of some ID, and the word "rule" is the start of every rule's ID.
       */
      readonly isLoose: boolean;
    }
  | { readonly owner: 'another project'; readonly entry: EntryView };

/**
 * Lists everything that an identifier may refer to: the entries in the files, in the ledger and in the rejected list.
 */
async function listCandidates(loaded: LoadedProject) {
  const versions = await loaded.readVersions();
  const fileIds = (await loaded.readEntries()).map(({ id }) => id);
  const chainsInFiles = new Set(fileIds.map((id) => versions.get(id)));
  const otherChains = [...new Set(versions.values())].filter((chain) => !chainsInFiles.has(chain));
  const folder = findHubFolder(loaded.paths, loaded.options.env);
  const rejections = folder === undefined ? [] : await viewOutbox(folder).listRejected();

  const ids = [...fileIds];
  for (const [first] of otherChains) {
    if (first !== undefined) ids.push(first.id);
  }
  for (const { entry } of rejections) {
    if (entry.supersedes === undefined) ids.push(entry.id);
  }
  return ids.map((id) => ({
    id,
    name: getRuleEntryId(id) ?? id,
    // A withheld version that this folder never received has the number 0.
    shared_as: (versions.get(id) ?? []).map(({ sequence = 0 }) => sequence).filter((sequence) => sequence > 0),
  }));
}

/**
 * Matches an identifier against this folder's own entries and rules: by number, full ID or rule name, and then by a
 * part of the ID.
 * @param allowsShortPart also accepts a very short part. Pass this only once no other project's entry has matched.
 */
async function matchInProject(loaded: LoadedProject, text: string, policy: LookupPolicy, allowsShortPart: boolean) {
  const candidates = await listCandidates(loaded);
  const versions = await loaded.readVersions();
  const exactMatch = matchEntry(candidates, text, ['number', 'id'], versions);
  if (exactMatch !== undefined) return { id: exactMatch.id, isLoose: false };

  const ruleId = toRuleId(text);
  const isRule =
    ruleId !== undefined &&
    (candidates.some(({ name }) => name === ruleId) ||
      (hasRuleFiles(loaded.paths.root) && (await loaded.readRuleFiles()).has(ruleId)));
  if (isRule) return { id: ruleId, isLoose: false };

  const isShort = text.length < MIN_PREFIX_LENGTH;
  if (policy.requiresFullId === true || (isShort && !allowsShortPart)) return undefined;
  const partMatch = matchEntry(candidates, text, ['prefix', 'suffix'], versions);
  if (partMatch === undefined) return undefined;
  const { id } = partMatch;
  return { id, isLoose: id.startsWith(text) && (isShort || isRuleEntryId(id)) };
}

/** @throws HubError `usage` if several entries match, even if only one is this project's */
export async function lookUpAnywhere(
  loaded: LoadedProject,
  reference: string,
  policy: LookupPolicy,
): Promise<EntryView | undefined> {
  const [found] = await loaded.getCatalog().get([reference], { ...policy, willWrite: true });
  return found?.version ?? found?.entry;
}

/**
 * Finds what an identifier refers to. The first of these wins:
 *
 * 1. one of this project's entries or rules, before and then after a sync
 * 2. any project's entry with that full identifier
 * 3. one of this project's entries, by a very short part of its ID
 * 4. any project's entry, by a part of its ID
 *
 * @param receive syncs, which is needed only if this folder doesn't know the identifier
 * @throws HubError `usage` if several entries match
 */
export async function identify(
  initial: LoadedProject,
  reference: string,
  policy: LookupPolicy,
  receive: () => Promise<LoadedProject>,
): Promise<Identity | undefined> {
  const { project = initial.project, id: text } = parseIdentifier(reference);
  if (text === '') return undefined;

  const findInProject = async (
    loaded: LoadedProject,
    { allowsShortPart = false } = {},
  ): Promise<Identity | undefined> => {
    const match = project === loaded.project ? await matchInProject(loaded, text, policy, allowsShortPart) : undefined;
    return match && { owner: 'this project', ...match };
  };
  const matchBeforeSync = await findInProject(initial);
  if (matchBeforeSync !== undefined) return matchBeforeSync;

  const loaded = await receive();
  const findAnywhere = async ({ requiresFullId = false } = {}): Promise<Identity | undefined> => {
    const entry = await lookUpAnywhere(loaded, reference, { requiresFullId });
    if (entry === undefined) return undefined;
    if (entry.origin !== undefined && entry.origin !== loaded.project) return { owner: 'another project', entry };
    return { owner: 'this project', id: entry.id, isLoose: !requiresFullId };
  };
  return (
    (await findInProject(loaded)) ??
    (await findAnywhere({ requiresFullId: true })) ??
    (await findInProject(loaded, { allowsShortPart: true })) ??
    (policy.requiresFullId === true ? undefined : await findAnywhere())
  );
}

export type FileKind = 'guide' | 'entry file' | 'other file' | 'missing ADR';

/** @returns undefined unless the reference is a file's path, or has the form of an ADR's */
export async function identifyFile(loaded: LoadedProject, reference: string): Promise<FileKind | undefined> {
  const { paths, options } = loaded;
  const file = path.resolve(options.cwd ?? paths.root, reference);
  const isFile = await fsp.stat(file).then(
    (stats) => stats.isFile(),
    () => false,
  );
  if (isFile && findPathWithin(paths.contextDir, file) !== undefined) return 'entry file';

  // The lookup fails for a page that is left out of the guides.
  const lookup = loaded.getCatalog().getGuide(reference, () => Promise.resolve(undefined));
  if ((await lookup.catch(onHubError(() => undefined))) !== undefined) return 'guide';
  if (isFile) return 'other file';
  return parseRecordReferences(reference).some((record) => record.path !== undefined) ? 'missing ADR' : undefined;
}

/** Finds the folder on this machine in which the user can change another project's entry. Prefers one that has it. */
export async function findOwnerFolder({ paths, options }: LoadedProject, { origin = '', id }: EntryView) {
  const { env } = options;
  const currentConnection = await readConnection(paths, env).catch(onHubError(() => undefined));
  const hubId = currentConnection?.hub_id;
  const folders = (await listConnectedProjects(env))
    .filter(({ connection: { hub_id, project } }) => project === origin && (hubId === undefined || hub_id === hubId))
    // A main checkout comes before its worktrees.
    .sort((a, b) => Number(a.link !== undefined) - Number(b.link !== undefined))
    .map(({ folder }) => folder)
    .filter((folder) => folder !== undefined);

  for (const folder of folders) {
    const item = await new LoadedProject(folder.project, origin, options)
      .findItem(id)
      .catch(onHubError(() => undefined));
    if (item?.location !== undefined) return folder.realRoot;
  }
  return folders[0]?.realRoot;
}
