/**
 * Runs one "pass" of a mirror: fetches its branch, has the mirror process compare the newest commit (the "tip") with
 * the hub's log, and publishes the difference. `PassScheduler` calls `findTip` and then `runPass`.
 *
 * In a cluster, only one node (the "runner") publishes. The others call just `planClone`, to get the same guides.
 */

import { isDeepStrictEqual } from 'node:util';
import { HubError, onHubError } from '../../core/base/errors';
import { MAX_BATCH_ENTRIES, MAX_CONTENT_BYTES } from '../../core/base/limits';
import { DAY_MS, HOUR_MS, pluralize } from '../../core/base/units';
import { addResentMark } from '../../core/model/entry/backlog';
import type { PublishedEntry } from '../../core/model/entry/entry';
import type { Baseline, StoredMirror } from '../data-dir/mirror-list';
import { markEntries, OPERATOR } from '../engine/mark-entries';
import type { LineCounts } from '../engine/project-lines';
import { handlePublish } from '../server/entries/publish';
import { createOldEpochError } from '../state/mirrors';
import type { BranchTip, GuideCheck, GuideUpdate, PassReport } from './messages';
import { changeMirror, findMirror, getRemote, type PassContext, retryWithNewClone, toHubError } from './pass-context';
import { readProjectLog } from './project-log';

/** The most times that a pass is planned. It starts over if a user takes an ID or retracts an entry meanwhile. */
const MAX_ATTEMPTS = 4;

export interface PassResult extends PassReport {
  readonly commit: string;
  /**
   * How many versions and marks the project had after this pass. While these stay the same, the log needs no new pass.
   */
  readonly counts: LineCounts;
  readonly guideRevision: number;
}

export const findLastCommit = ({ hub }: PassContext, project: string): string | undefined =>
  hub.engine.clients.findMirror(project)?.last_pass?.commit;

/**
 * Returns a mirror's baseline (see `hub/stored-forms/baseline.ts`). It is placed at the mirror's last pass if the
 * mirror was saved without one, or was restored while readers still had legacy entries.
 */
export function findBaseline(context: PassContext, { project, baseline, paused }: StoredMirror): Baseline {
  if (baseline !== undefined && !(paused && baseline.keepsText)) return baseline;
  return { commit: findLastCommit(context, project), sequence: context.hub.engine.head().sequence, keepsText: true };
}

function* splitIntoBatches(versions: readonly PublishedEntry[]): Generator<readonly PublishedEntry[]> {
  let batch: PublishedEntry[] = [];
  let length = 0;
  for (const version of versions) {
    if (batch.length === MAX_BATCH_ENTRIES || length >= MAX_CONTENT_BYTES) {
      yield batch;
      batch = [];
      length = 0;
    }
    batch.push(version);
    length += version.content.length;
  }
  if (batch.length > 0) yield batch;
}

/**
 * @returns how many versions were stored
 * @throws HubError if the hub rejects one
 */
async function publish(
  { hub, sharing }: PassContext,
  { project, publisher, isResending }: StoredMirror,
  versions: readonly PublishedEntry[],
  { marks }: LineCounts,
  signal: AbortSignal,
): Promise<number> {
  const rejections: string[] = [];
  let storedCount = 0;
  for (const batch of splitIntoBatches(isResending === true ? versions.map(addResentMark) : versions)) {
    // The plan may republish what has just been retracted.
    if ((await hub.lines.count(project)).marks !== marks) break;
    signal.throwIfAborted();
    const identity = hub.mirrorAdmin.findPublisher(project, publisher);
    if (identity === undefined) throw createOldEpochError();
    // This process may stall for any time after that check, while another node takes the mirror over. With an `epoch`,
    // the log then rejects the write.
    const epoch = sharing.isShared ? publisher : undefined;
    for (const result of await handlePublish(hub, identity, batch, { sender: 'mirror', epoch })) {
      if (!('error' in result)) {
        if (!result.duplicate) storedCount++;
      } else if (result.error.code !== 'id_conflict') rejections.push(`${result.id}: ${result.error.message}`);
    }
  }
  if (rejections.length === 0) return storedCount;
  throw new HubError('invalid', `The hub rejected ${pluralize(rejections.length, 'version')}. ${rejections[0] ?? ''}`);
}

/** Takes all versions of these records from readers. Unlike a redaction, an operator can undo that. */
async function hidePrivateRecords(
  { hub }: PassContext,
  { project, publisher }: StoredMirror,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  for (const id of ids) {
    signal.throwIfAborted();
    if (hub.mirrorAdmin.findPublisher(project, publisher) === undefined) throw createOldEpochError();
    const request = { mark: 'hidden', reason: 'Its file is private.', of: { origin: project, id } } as const;
    const { count } = await markEntries(hub.engine, hub.hiddenEntries, request, OPERATOR, hub.summary);
    hub.audit.note('mark', { by: 'mirror', mark: 'hidden', count, origin: project, entry_id: id });
  }
}

/** Rethrows an error, with a long wait if the clone didn't fit. Each attempt downloads all of it again. */
function delayNextFetch(error: HubError): never {
  const { code, problem, advice = '' } = error;
  if (code !== 'too_large' && code !== 'disk_full') throw error;
  throw new HubError(code, problem, { advice, retryAfterMs: code === 'too_large' ? DAY_MS : HOUR_MS });
}

/** Asks the server which commit to publish. Its branch differs from the mirror's if the default branch has changed. */
export async function findTip(
  context: PassContext,
  mirror: StoredMirror,
  asksForDefault: boolean,
  signal: AbortSignal,
): Promise<BranchTip & { readonly otherDefaultBranch?: string | undefined }> {
  const { branch, followsDefault } = mirror;
  const source = { ...(await getRemote(context, mirror)), clone: context.clones.getPath(mirror) };
  const check = (name?: string): Promise<BranchTip> =>
    context.process.call('check', { ...source, branch: name }, signal);

  if (followsDefault === true && !asksForDefault) return check(branch).catch(onHubError(() => check(), 'bad_data'));
  if (followsDefault === false || !asksForDefault) return check(branch);

  const head = await check().catch(onHubError(() => undefined, 'bad_data'));
  if (head !== undefined && (followsDefault === true || head.branch === branch)) return head;
  return { ...(await check(branch)), otherDefaultBranch: head?.branch };
}

/** Whether the commit, the log and the guides' index and holds are as they were at that pass. */
export async function isCurrentPass(
  { hub, guides }: PassContext,
  mirror: StoredMirror,
  commit: string,
  pass: PassResult | undefined,
): Promise<boolean> {
  const { versions, marks } = await hub.lines.count(mirror.project);
  if (pass?.commit !== commit || pass.counts.versions !== versions || pass.counts.marks !== marks) return false;
  return pass.guideRevision === guides.getRevision(mirror.project) && !(await guides.lacksIndex(mirror));
}

/** @param previous is returned as it is if nothing has changed since */
export async function runPass(
  context: PassContext,
  mirror: StoredMirror,
  tip: BranchTip,
  previous: PassResult | undefined,
  signal: AbortSignal,
): Promise<PassResult> {
  const { process, organizations, guides } = context;
  const { project, url, member } = mirror;
  if (previous !== undefined && (await isCurrentPass(context, mirror, tip.commit, previous))) return previous;

  const clone = context.clones.getPath(mirror);
  const request = { ...tip, ...(await getRemote(context, mirror)), clone };
  const clearGuides = async (error: HubError): Promise<never> => {
    await guides.clear(project);
    throw error;
  };

  return retryWithNewClone(clone, async () => {
    const { commit } = await process.call('fetch', request, signal).catch(onHubError(delayNextFetch));
    // Check with the host that a new commit may be published. A fetch without a token proves that the repository is
    // public, so it needs no check, and a host allows few API requests without one.
    if (member !== undefined && request.token !== '' && commit !== findLastCommit(context, project))
      await organizations.verify(url, member, signal).catch(onHubError(clearGuides, 'forbidden'));
    // If pruning fails, the next pass tries again.
    const prune = (): Promise<void> => process.call('prune', { clone }, signal).catch(() => undefined);
    return publishClone(context, mirror, commit, signal).finally(prune);
  });
}

/**
 * Stores what a pass has decided about the guides. That comes before the index and the report of the commit, so that
 * no other node, new index or backup decides otherwise.
 */
async function saveGuideDecisions(
  context: PassContext,
  { project, publisher }: StoredMirror,
  decisions: GuideCheck & Pick<GuideUpdate, 'keptLines'>,
): Promise<void> {
  const { guideCommit, pinnedPaths, agreedGuides, shadowedImages, keptLines } = findMirror(context, project) ?? {};
  if (isDeepStrictEqual({ guideCommit, pinnedPaths, agreedGuides, shadowedImages, keptLines }, decisions)) return;
  await changeMirror(context, project, (stored) =>
    stored.publisher === publisher ? { ...stored, ...decisions } : stored,
  );
}

/** Stores the records that readers didn't get, before the commit is reported, since the next one may delete them. */
async function saveUnpublishedRecords(
  context: PassContext,
  { project, publisher }: StoredMirror,
  commit: string,
  found: readonly string[],
): Promise<void> {
  const { guides, guideCommit, unpublishedRecords: storedRecords = [] } = findMirror(context, project) ?? {};
  // Other nodes use the list for `guideCommit`, which may still have the chapters that this commit has deleted.
  const stillNeeded = guides === true && guideCommit !== commit ? storedRecords : [];
  const unpublishedRecords = [...new Set([...stillNeeded, ...found])].sort();
  if (isDeepStrictEqual(storedRecords, unpublishedRecords)) return;
  await changeMirror(context, project, (stored) =>
    stored.publisher === publisher ? { ...stored, unpublishedRecords } : stored,
  );
}

/**
 * Whether the runner's stored decisions are about another commit, as they are until it reports a new one. They may no
 * longer name a chapter or an image that this commit still has.
 */
export const isDecidedForOtherCommit = ({ guideCommit }: StoredMirror, commit: string): boolean =>
  guideCommit !== commit;

/** Reduces an update to what it takes away from readers. */
const keepRemovals = (update: GuideUpdate): GuideUpdate => ({
  ...update,
  changed: [],
  chapters: undefined,
  isFirst: false,
  images: undefined,
});

/**
 * Plans a pass from the clone, and stores its guides. The caller publishes the `versions`, even if the guides failed.
 *
 * In the result, `applied` is true if the guides were stored, false if the plan must be made again, an error if storing
 * them failed, and undefined if the mirror has none. `isPartial` says that a node other than the runner only removed
 * guides.
 * @param isRunner false on a node that only follows the decisions of the node which runs the mirror
 */
export async function planClone(
  context: PassContext,
  mirror: StoredMirror,
  commit: string,
  signal: AbortSignal,
  isRunner = true,
) {
  const { hub, process } = context;
  const { project, allowed } = mirror;
  await hub.engine.catchUp();
  await context.sync();

  const guideRevision = context.guides.getRevision(project);
  const current = findMirror(context, project) ?? mirror;
  const { keptLines, agreedGuides, unpublishedRecords, shadowedImages } = current;
  const isPartial = !isRunner && mirror.guides === true && isDecidedForOtherCommit(current, commit);
  const guides =
    mirror.guides === true ? await context.guides.prepare(project, keptLines, mirror.images === true) : undefined;

  const counts = await hub.lines.count(project);
  const log = await readProjectLog(hub, project, counts);
  const clone = context.clones.getPath(mirror);
  const settings = { ...mirror, agreedGuides, unpublishedRecords, shadowedImages };
  const request = { clone, settings, log, allowed, guides, lastCommit: findLastCommit(context, project) };
  const { versions, guideUpdate, privateIds, ...plan } = await process.call('plan', request, signal).catch(
    onHubError(async (error): Promise<never> => {
      // The commit that can't be read may have deleted a guide, or turned guides off.
      if (guides !== undefined && commit !== request.lastCommit && !error.codeInfo.retry)
        await context.guides.clear(project);
      throw error;
    }),
  );

  // Hiding changes what the gate holds back, so the rest is planned again.
  if (isRunner && privateIds.length > 0) {
    await hidePrivateRecords(context, mirror, privateIds, signal);
    const report: PassResult = { ...plan, publishedIds: [], retired: [], drafted: [], commit, guideRevision, counts };
    return { versions: [], report, applied: false, isPartial };
  }

  // The gate learns a lost hidden entry's lines from the log, so such entries go first, and the rest is planned again.
  const awaitedIds = new Set(log.awaitedIds);
  const awaited = versions.filter(({ id }) => awaitedIds.has(id));
  if (isRunner && awaited.length > 0) {
    const report: PassResult = { ...plan, publishedIds: [], retired: [], drafted: [], commit, guideRevision, counts };
    return { versions: awaited, report, applied: false, isPartial };
  }

  const applyGuides = async (update: GuideUpdate): Promise<boolean> => {
    const apply = (changes: GuideUpdate): Promise<boolean> =>
      context.guides.apply(project, changes, guideRevision, signal);
    // A node without an index says so in searches. It may create an empty one only if there is nothing to add.
    if (isPartial) return apply({ ...keepRemovals(update), isFirst: update.isFirst && update.changed.length === 0 });

    if (!isRunner || plan.guideCheck === undefined) return apply(update);
    if (guideRevision !== context.guides.getRevision(project)) return false;
    await saveGuideDecisions(context, mirror, { ...plan.guideCheck, keptLines: update.keptLines }).catch(
      async (error: unknown) => {
        // Taking a guide away must not wait for a full disk.
        await apply(keepRemovals(update));
        throw error;
      },
    );
    return apply(update);
  };

  const applied = guideUpdate && (await applyGuides(guideUpdate).catch(toHubError));
  if (applied === true && !isPartial) context.guides.indexedCommits.set(project, commit);
  if (isRunner) await saveUnpublishedRecords(context, mirror, commit, plan.unpublishedRecords);
  const report: PassResult = { ...plan, commit, guideRevision, counts };
  return { versions, report, applied, isPartial };
}

/** Plans and publishes, and does both again if the log or the holds have changed in between. */
async function publishClone(
  context: PassContext,
  mirror: StoredMirror,
  commit: string,
  signal: AbortSignal,
): Promise<PassResult> {
  const retired = new Map<string, PassReport['retired'][number]>();
  const publishedIds = new Set<string>();
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const { versions, report, applied } = await planClone(context, mirror, commit, signal);
    const { counts, guideCheck } = report;
    if (applied === true) {
      const isIntact = guideCheck !== undefined && guideCheck.pinnedPaths === undefined;
      context.guides.sources.set(mirror.project, { guide_commit: commit, exclusions_intact: isIntact || undefined });
    }

    const storedCount = await publish(context, mirror, versions, counts, signal);
    for (const entry of report.retired) retired.set(entry.id, entry);
    for (const id of report.publishedIds) publishedIds.add(id);

    if (storedCount < versions.length) continue;
    if (applied instanceof HubError) throw applied;
    if (applied === false) continue;
    return {
      ...report,
      publishedIds: [...publishedIds],
      retired: [...retired.values()],
      counts: { ...counts, versions: counts.versions + storedCount },
    };
  }
  throw new HubError('timeout', "The project's entries kept changing during the pass. The hub will try again.");
}
