/**
 * Decides what a pass (one update of a mirror) publishes, retires and holds back. It compares two things:
 *
 * - the "items": the entries, records and rules at the tip, which is the branch's newest commit
 * - the "chains": all versions of each entry on the hub. A chain's `lastFinal` version is its last one that isn't a
 *   draft, and its `shown` version is the last such one that isn't withheld from readers.
 *
 * Where they differ, the tip always wins, and commit times play no part. Start at `planPass`.
 */

import { HubError } from '../../../core/base/errors';
import { deriveVersionId } from '../../../core/client/outbox/build-version';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { toAdoptionId } from '../../../core/model/entry/adoption-id';
import { addBacklogMark, addNewsMark, addRepeatMark, looksImported } from '../../../core/model/entry/backlog';
import { checkContent, getTitle, type PublishedEntry } from '../../../core/model/entry/entry';
import { compareNewestFirst, toEntryTimestamp } from '../../../core/model/entry/entry-time';
import { addLinkFolder } from '../../../core/model/entry/file-via';
import { formatMirrorTool, parseMirrorMeta, REREAD_TOOL } from '../../../core/model/entry/mirror-meta';
import { addSalt } from '../../../core/model/entry/salts';
import { buildVersionChains } from '../../../core/model/entry/version-chains';
import { setStatusField } from '../../../core/model/fields/edit';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { DEMOTION_TOOL } from '../../../core/model/lifecycle/demotion';
import { markImport, markLateArrivals } from '../../../core/model/lifecycle/imports';
import { isRemoval, NOT_A_RECORD_STATUS, REMOVED_STATUS } from '../../../core/model/lifecycle/verdicts';
import type { ReaderNote } from '../../../core/model/protocol/mirror';
import { findSecret } from '../../../core/model/protocol/secret-scanner';
import { formatEndedAdoptionEntry } from '../../../core/rules/adoption/adoption-entry';
import { isReviewedVersion } from '../../../core/rules/following/hub-rules';
import { formatDeletedRuleEntry } from '../../../core/rules/formats/rule-entry';
import type { Upgrade } from '../../stored-forms/legacy-entries';
import { MAX_READER_NOTES } from '../limits';
import type { FileProblem, HeldEntry, PassPlan } from '../messages';
import { type Chain, isPrivateItem, type LoggedVersion, type ProjectChains, type TipItem } from '../tip/tip';
import { findItemHold, hashRecordSource, type HoldInput, isHiddenEdit } from './find-hold';
import { isDemoted } from './unpushed-entries';

/** A problem that may be why the tip lacks an entry. That entry isn't retired. */
export interface Doubt extends FileProblem {
  readonly isMissing?: boolean;
}

export interface PassInput extends HoldInput {
  /** No two of them belong to the same chain. */
  readonly items: readonly TipItem[];
  /** The chains of private files. A pass hides them, whereas retiring one would publish its text again. */
  readonly privateChains: ReadonlySet<Chain>;
  /** The chains that users have shared, and that the branch never had. */
  readonly unpushedChains: ReadonlySet<Chain>;
  readonly upgrade: Pick<Upgrade, 'findLeftover' | 'updateStatus'>;
  /** Says why something that the tip lacks may only be out of reach, in which case it isn't retired. */
  readonly findDoubt: (chain: Chain, shown: LoggedVersion) => Doubt | undefined;
  /** Where a version came from (its `meta.via`): `file` is for entries, and `commit` for rules and adoption reports. */
  readonly via: Readonly<Record<'file' | 'commit', string>>;
  readonly now: Date;
  /** Whether an earlier pass has succeeded, even if it found nothing to publish. */
  readonly hasPassed: boolean;
}

/** What a new version is built from. */
type VersionSource = Pick<
  TipItem,
  'kind' | 'id' | 'type' | 'content' | 'date' | 'presentId' | 'linkFolder' | 'isReread' | 'isOverdue' | 'record'
>;

/**
 * Chooses a new version's ID, the version that it supersedes, and its time. The ID must be unused, or the hub would
 * take the version for a duplicate, and keep the draft that has that ID.
 */
function identifyVersion(source: VersionSource, chain: Chain | undefined, { chains, now, salts }: PassInput) {
  const { kind, id, presentId } = source;
  const deriveAdoptionId = (baseId: string): string =>
    toAdoptionId(id, baseId, addSalt(source.content, salts), sha256Hex);
  const timestamp = now.toISOString();
  if (chain === undefined) {
    if (kind === 'adoption') return { id: deriveAdoptionId(''), timestamp };
    return { id, timestamp: toEntryTimestamp(source, now) };
  }

  // The new version supersedes the last one that isn't withheld. After a restore, a rule's draft may follow a version
  // that was lost. Readers don't link that draft to the others, so only the linked versions are candidates.
  const ruleChains = kind === 'rule' ? buildVersionChains(chain.versions) : undefined;
  const linked = ruleChains?.get(chain.lastFinal?.id ?? '') ?? chain.versions;
  let supersedes = (linked.findLast(({ isWithheld }) => !isWithheld) ?? linked.at(-1))?.id ?? id;

  // Clones look a renamed entry up by this ID, and so does a later pass if the entry's text has been erased.
  if (presentId !== undefined && chains.find(presentId) === undefined) return { id: presentId, supersedes, timestamp };

  // Derive an ID, and keep trying until it is unused. If a version of this chain has it, supersede that version.
  const deriveId = (): string =>
    kind === 'adoption' ? deriveAdoptionId(supersedes) : deriveVersionId(source, supersedes, salts);
  let versionId = deriveId();
  for (let count = 2; chains.isUsed(versionId); count++) {
    const isInChain = chain.versions.some((version) => version.id === versionId);
    if (isInChain) {
      supersedes = versionId;
      versionId = deriveId();
    } else {
      versionId = deriveVersionId(source, `${supersedes} ${count}`, salts);
    }
  }
  return { id: versionId, supersedes, timestamp };
}

/** Whether only the parser has changed a record's text. Other files can change its status, and what it replaces. */
function isOnlyReparsed(content: string, sourceHash: string | undefined, shown: LoggedVersion | undefined): boolean {
  if (sourceHash === undefined || shown?.meta?.source_hash !== sourceHash || shown.content === content) return false;
  const [before, after] = [shown.content, content].map(parseRecordContent);
  const isSameField = (name: 'Status' | 'Replaces'): boolean => before?.fields.get(name) === after?.fields.get(name);
  return before?.path === after?.path && isSameField('Status') && isSameField('Replaces');
}

function buildMirrorVersion(source: VersionSource, chain: Chain | undefined, input: PassInput): PublishedEntry {
  const { kind, type, content } = source;
  const sourceHash = hashRecordSource(source, input);
  const isReread = source.isReread === true || isOnlyReparsed(content, sourceHash, chain?.shown);
  const tool = isReread ? REREAD_TOOL : formatMirrorTool({ isRecord: kind === 'record' });
  const via =
    kind === 'rule' || kind === 'adoption' ? input.via.commit : addLinkFolder(input.via.file, source.linkFolder);
  const version: PublishedEntry = {
    ...identifyVersion(source, chain, input),
    type,
    content,
    meta: sourceHash === undefined ? { tool, via } : { tool, via, source_hash: sourceHash },
    ...(findSecret(content) !== undefined && { allow_secret: true }),
  };
  if (source.isOverdue === true) return addBacklogMark(version);

  // Repeating a text isn't an edit, so the version keeps the earlier date, and readers don't see it as unread.
  const shown = chain?.shown;
  if (shown === undefined) return version;
  if (isReread) return addBacklogMark({ ...version, timestamp: shown.timestamp });
  if (shown.content === content) return addRepeatMark({ ...version, timestamp: shown.timestamp });
  return version;
}

/** Whether the hub's last final version is this item already, so that the pass has nothing to do for it. */
function isPublished(
  { kind, type, content, formerContents = [], presentId }: TipItem,
  chain: Chain | undefined,
  chains: ProjectChains,
): boolean {
  const { lastFinal, versions = [] } = chain ?? {};
  if (lastFinal === undefined || lastFinal.isWithheld || !isReviewedVersion(lastFinal)) return false;

  const hasNewHeading = kind === 'entry' && presentId !== undefined && chains.find(presentId) === undefined;
  // A record in an earlier layout is left to `Upgrade`.
  const forms = kind === 'record' ? [content] : [content, ...formerContents];
  // A later draft with the same text needs a new version after it. Otherwise the draft would stay open.
  const hasOpenDraft = versions.slice(versions.indexOf(lastFinal) + 1).some((draft) => forms.includes(draft.content));
  const isSameKind = (parseMirrorMeta(lastFinal)?.isRecord === true) === (kind === 'record');
  return lastFinal.type === type && forms.includes(lastFinal.content) && isSameKind && !hasNewHeading && !hasOpenDraft;
}

/**
 * Returns the content that tells readers that an entry, rule or adoption was removed.
 * @returns undefined if they have been told already
 */
function formatRemoval({ kind, id }: Chain, { content }: LoggedVersion, project: string): string | undefined {
  if (kind === 'entry') return isRemoval(content) ? undefined : setStatusField(content, REMOVED_STATUS);
  const removal = kind === 'rule' ? formatDeletedRuleEntry(id) : formatEndedAdoptionEntry(project, id);
  return removal === content ? undefined : removal;
}

function findContentProblem({ file, content }: TipItem): FileProblem | undefined {
  try {
    checkContent(content);
    return undefined;
  } catch (error) {
    if (error instanceof HubError) return { file, message: error.message };
    throw error;
  }
}

/** The lists that `planItems` and `planRetirements` fill. See `PassPlan`. */
interface PlanInProgress {
  readonly versions: PublishedEntry[];
  readonly publishedIds: string[];
  readonly retired: PassPlan['retired'][number][];
  readonly drafted: { readonly id: string; readonly title: string }[];
  readonly held: HeldEntry[];
  readonly readerNotes: ReaderNote[];
  readonly problems: FileProblem[];
  readonly waiting: string[];
}

/** Builds a version that changes only the status of the text that readers have. */
function buildStatusVersion(chain: Chain, shown: LoggedVersion, content: string, input: PassInput): PublishedEntry {
  const kind = parseMirrorMeta(shown)?.isRecord === true ? 'record' : chain.kind;
  return buildMirrorVersion({ kind, id: chain.id, type: shown.type, content }, chain, input);
}

/** Builds the version that makes a draft of the text that readers have. */
function buildDemotion(chain: Chain, shown: LoggedVersion, input: PassInput): PublishedEntry {
  const version = buildStatusVersion(chain, shown, shown.content, input);
  return addRepeatMark({ ...version, meta: { ...version.meta, tool: DEMOTION_TOOL, draft: '' } });
}

/**
 * Leaves readers with an entry's text in its legacy layout (see `Upgrade`), and reports its file as waiting
 * for `--reread`. Only the status is updated, if the record was replaced or restored.
 */
function keepLegacyText(file: string, chain: Chain | undefined, input: PassInput, plan: PlanInProgress): void {
  plan.waiting.push(file);
  const content = chain && input.upgrade.updateStatus(chain);
  if (content === undefined || chain?.shown === undefined || content === chain.shown.content) return;
  plan.versions.push(buildStatusVersion(chain, chain.shown, content, input));
  plan.publishedIds.push(chain.id);
}

/**
 * Decides what readers are told about an item that a pass can't publish.
 * @returns nothing if readers have the file's text, or must not learn of the entry
 */
function listReaderNotes(item: TipItem, chain: Chain | undefined): readonly ReaderNote[] {
  const { shown, versions = [] } = chain ?? {};
  if (item.kind === 'adoption') return [];
  if (shown !== undefined) {
    const isSame = [item.content, ...(item.formerContents ?? [])].includes(shown.content);
    return isSame ? [] : [{ id: shown.id, type: shown.type, state: 'changed' }];
  }

  const draft = versions.findLast(({ isWithheld }) => !isWithheld);
  // A record's ID is a hash, whereas any other may be words that its author chose.
  const id = draft?.id ?? (item.kind === 'record' ? item.presentId : undefined);
  return id === undefined ? [] : [{ id, type: (draft ?? item).type, state: 'unpublished' }];
}

/** Publishes each item that is new or changed, unless it is invalid, is held back, or waits for a reread. */
function planItems(input: PassInput, plan: PlanInProgress): void {
  const { items, chains } = input;
  // Oldest first, so that entries get their numbers in the order in which they were written.
  for (const item of items.toSorted((a, b) => compareNewestFirst(b, a))) {
    const chain = chains.find(item.id, item.kind);
    const isUnsharedGuideline = item.isGuideline === true && chain === undefined;
    if (isPublished(item, chain, chains) || isUnsharedGuideline || isPrivateItem(item)) continue;

    // Readers have this record and keep its text, so the new text needs no checks yet.
    if (item.waits === true && item.kind === 'record' && chain?.lastFinal?.isWithheld === false) {
      keepLegacyText(item.file, chain, input, plan);
      continue;
    }

    const problem = findContentProblem(item);
    if (problem !== undefined) {
      plan.readerNotes.push(...listReaderNotes(item, chain));
      plan.problems.push(problem);
      continue;
    }

    const hold = findItemHold(item, chain, input);
    if (hold !== undefined && hold !== 'released') {
      plan.readerNotes.push(...listReaderNotes(item, chain));
      plan.held.push(hold);
      if (isHiddenEdit(item, chain, input)) plan.versions.push(buildMirrorVersion(item, chain, input));
      continue;
    }

    // An item that an operator has released doesn't wait for a reread.
    if (hold === undefined && item.waits === true) {
      keepLegacyText(item.file, chain, input, plan);
      continue;
    }

    plan.versions.push(buildMirrorVersion(item, chain, input));
    plan.publishedIds.push(item.id);
  }
}

/** Retires the entries that the tip no longer has, unless they wait for a reread or may only be unreadable. */
function planRetirements(input: PassInput, plan: PlanInProgress): void {
  const { project, items, chains, upgrade } = input;
  const presentChains = new Set(items.map(({ id, kind }) => chains.find(id, kind)));
  const unpublishedFiles = new Set([...plan.held, ...plan.problems].map(({ file }) => file));
  for (const chain of chains.all) {
    const { id, shown } = chain;
    if (shown === undefined || presentChains.has(chain) || input.privateChains.has(chain) || isDemoted(chain)) continue;
    const removal = formatRemoval(chain, shown, project);
    if (removal === undefined) continue;

    // A legacy entry, from before an upgrade of ctx, may lack an item although its file is there. See `Upgrade`.
    const { file = '', waits = false, wasNeverRecord = false } = upgrade.findLeftover(chain) ?? {};
    if (waits) {
      keepLegacyText(file, chain, input, plan);
      continue;
    }

    if (wasNeverRecord) {
      // The entry may be a part of a record that isn't published yet. Readers keep the parts until they get the whole.
      if (unpublishedFiles.has(file)) continue;
      const version = buildStatusVersion(chain, shown, setStatusField(shown.content, NOT_A_RECORD_STATUS), input);
      plan.versions.push(addBacklogMark({ ...version, timestamp: shown.timestamp }));
      plan.retired.push({ id, title: getTitle(shown.content), file });
      continue;
    }

    if (input.unpushedChains.has(chain)) {
      plan.versions.push(buildDemotion(chain, shown, input));
      plan.drafted.push({ id, title: getTitle(shown.content) });
      continue;
    }

    // If the entry may only be out of reach, as when its file can't be read, report that instead of retiring it.
    const doubt = input.findDoubt(chain, shown);
    if (doubt !== undefined) {
      const { isMissing = false, ...problem } = doubt;
      plan.problems.push(problem);
      if (chain.kind !== 'adoption')
        plan.readerNotes.push({ id: shown.id, type: shown.type, state: isMissing ? 'missing' : 'unreadable' });
      continue;
    }

    plan.versions.push(buildStatusVersion(chain, shown, removal, input));
    plan.retired.push({ id, title: getTitle(shown.content) });
  }
}

/**
 * Marks the versions as backlog or as news. Everything in the first pass is backlog, however little it is. See
 * `core/model/lifecycle/news.ts`.
 */
function markArrivals(versions: readonly PublishedEntry[], input: PassInput): readonly PublishedEntry[] {
  const { chains, hasPassed, now } = input;
  const isFirstPass = !hasPassed && !chains.versions.some((version) => parseMirrorMeta(version));
  if (isFirstPass) return versions.map(addBacklogMark);

  const isNew = ({ supersedes = '' }: PublishedEntry): boolean => chains.find(supersedes)?.lastFinal === undefined;
  // Once a project has records, new ones are news, however many a pass finds after an outage.
  const hasRecords = chains.versions.some((version) => parseMirrorMeta(version)?.isRecord);
  const isLaterRecord = (version: PublishedEntry): boolean => hasRecords && parseMirrorMeta(version)?.isRecord === true;
  const withImportMarks = markImport(versions, (version) => isNew(version) && !isLaterRecord(version));
  const withNewsMarks = withImportMarks.map((version) =>
    isLaterRecord(version) && looksImported(version, now.getTime()) ? addNewsMark(version) : version,
  );
  return markLateArrivals(withNewsMarks, now);
}

export function planPass(input: PassInput): Pick<PassPlan, keyof PlanInProgress> {
  const plan: PlanInProgress = {
    versions: [],
    publishedIds: [],
    retired: [],
    drafted: [],
    held: [],
    readerNotes: [],
    problems: [],
    waiting: [],
  };

  planItems(input, plan);
  planRetirements(input, plan);

  const untoldCount = plan.readerNotes.splice(MAX_READER_NOTES).length;
  if (untoldCount > 0)
    plan.problems.push({
      file: '.',
      message: `Too many entries are out of date, so readers get no note on ${untoldCount} of them.`,
    });
  return { ...plan, versions: markArrivals(plan.versions, input), waiting: [...new Set(plan.waiting)].sort() };
}
