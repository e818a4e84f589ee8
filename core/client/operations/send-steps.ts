/** Sends a plan's versions: asks its questions, checks that it is still valid, queues, and sends. */

import fsp from 'node:fs/promises';
import { decodeTextFile } from '../../base/decode';
import { HubError } from '../../base/errors';
import { mayHaveRelativeLink } from '../../model/context-files/linked-paths';
import { isDerivedId } from '../../model/context-files/model';
import { BACKLOG_AGE_MS } from '../../model/entry/backlog';
import { checkPublishedEntry, getTitle, type PublishedEntry } from '../../model/entry/entry';
import { mustOmitTitle, quoteTitle } from '../../model/entry/entry-name';
import { getIdTime } from '../../model/entry/entry-time';
import { getFirstNumber } from '../../model/entry/shared-versions';
import { isMergeTool, JOB_TOOL } from '../../model/entry/stage';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { findSecret } from '../../model/protocol/secret-scanner';
import { describeRecord } from '../../reading/view/entry-view';
import { readVersions, type VersionIndex, findEntryId, nameVersion } from '../outbox/entry-versions';
import { startResend } from '../outbox/resend-marker';
import { findLocalLinkFolder } from '../project/link-folder';
import type { ItemLocation } from '../share-states/project-item';
import { type ChangeResult, type Plan, type Question, type Step, type StepResult, toError } from './change';
import { createChangedError } from './edit-files';
import type { LoadedProject } from './loaded-project';
import { type BulkOptions, queueAndSend, type ShareOutcome, type ShareResult } from './queue-and-send';
import { listVersionsWithSources } from './record-sources';
import { addSourceHashes } from './source-hashes';

export interface SendOptions {
  /**
   * Puts a question to the user.
   * @returns undefined if nobody can be asked. The version is then rejected.
   */
  readonly ask?: ((question: Question, step: Step) => Promise<boolean | undefined> | boolean | undefined) | undefined;
  /**
   * Set by `--allow-secret`. The hub gets this permission even if no secret is found here, because the hub's scan
   * may be stricter.
   */
  readonly allowsSecret?: boolean | undefined;
  /** The total time to wait for the hub. */
  readonly timeoutMs?: number | undefined;
  readonly bulk?: BulkOptions | undefined;
  /**
   * Whether to send what is already queued, even if the plan has nothing to send. The caller then reports the
   * rejections in the totals.
   */
  readonly sendsQueued?: boolean;
}

export async function sendSteps(
  loaded: LoadedProject,
  plan: Plan,
  savedSteps: readonly StepResult[],
  options: SendOptions,
): Promise<Omit<ChangeResult, 'outcomes'>> {
  const decidedSteps: StepResult[] = [];
  for (const step of savedSteps) decidedSteps.push(await decide(await addSecretSource(loaded, step), options));
  const steps = holdOrphanedRetirements(decidedSteps);
  const sendingSteps = steps.filter(({ version }) => version !== undefined);
  if (sendingSteps.length === 0 && options.sendsQueued !== true) return { steps };

  const { onNotice } = loaded.options;
  const warnings = new Set(sendingSteps.map(({ warning }) => warning).filter((warning) => warning !== undefined));
  for (const warning of warnings) onNotice?.(warning);

  // Sending needs no earlier text. Planning an addition has already brought the local index up to date.
  const earlierVersions = await (plan.isAddition === true ? loaded.readIndexedVersions() : loaded.readVersions());
  const { outcomes, ...totals } = await shareVersions(loaded, plan, sendingSteps, earlierVersions, options);
  const earlierRejections = describeEarlierRejections(outcomes, totals.rejections, earlierVersions);
  if (options.sendsQueued !== true) {
    for (const notice of earlierRejections) onNotice?.(notice);
  }

  const outcomesByStep = new Map(sendingSteps.map((step, index) => [step, outcomes[index]]));
  const finishedSteps: StepResult[] = [];
  for (const step of steps) {
    const outcome = step.outcome ?? outcomesByStep.get(step);
    finishedSteps.push(await addOutcome(loaded, step, outcome, earlierVersions));
  }
  // The steps that `decide` has refused never reached the outbox, so the totals lack them.
  const refusals = [];
  for (const { id, outcome } of steps) {
    if (outcome?.kind === 'refused') refusals.push({ entry: { id }, error: outcome.error });
  }
  const rejections = [...refusals, ...totals.rejections].map((rejection) => ({
    ...rejection,
    name: nameVersion(rejection.entry, earlierVersions),
  }));
  return { steps: finishedSteps, totals: { ...totals, rejections, earlierRejections } };
}

async function addSecretSource({ paths }: LoadedProject, step: StepResult): Promise<StepResult> {
  const { id, version } = step;
  // Every imported entry has a derived ID, so most entries need no second scan.
  if (version === undefined || !isDerivedId(id) || findSecret(version.content) === undefined) return step;
  const { findSecretSource } = await import('./secret-source');
  return { ...step, secretSource: await findSecretSource(paths, id, version.content) };
}

/**
 * Asks a step's questions, and validates its version.
 * @returns the step, which has a version only if that is to be sent
 */
async function decide(step: StepResult, options: SendOptions): Promise<StepResult> {
  const { question, refusal, location } = step;
  const { ask, allowsSecret } = options;
  const answer = question === undefined ? undefined : await ask?.(question, step);
  if (answer === false) return { ...step, version: undefined };
  if (refusal !== undefined && answer !== true) return refuse(step, toError(refusal));
  if (step.version === undefined) return step;

  const secret = findSecret(step.version.content);
  let secretAnswer: boolean | undefined;
  // A ctx token is always rejected, so the user isn't asked about one.
  if (secret !== undefined && !secret.isCtxToken) secretAnswer = allowsSecret ?? (await ask?.('secret', step));
  if (secretAnswer === false) return { ...step, held: undefined, version: undefined };

  // The file may have changed while a question was open.
  const hasAnswer = answer !== undefined || secretAnswer !== undefined;
  if (hasAnswer && location !== undefined) {
    const isUnchanged = await hasText(location);
    if (!isUnchanged) return refuse(step, createChangedError(location.file));
  }

  // If there was no user to ask about a secret, `queueAndSend` rejects the version.
  const isSecretAllowed = allowsSecret === true || secretAnswer === true;
  const version: PublishedEntry = isSecretAllowed ? { ...step.version, allow_secret: true } : step.version;
  try {
    checkPublishedEntry(version);
  } catch (error) {
    if (error instanceof HubError) return refuse(step, error);
    throw error;
  }
  return { ...step, held: undefined, version };
}

const refuse = (step: StepResult, error: HubError): StepResult => ({
  ...step,
  held: undefined,
  version: undefined,
  outcome: { kind: 'refused', id: step.id, error },
});

async function hasText({ file, text }: ItemLocation): Promise<boolean> {
  const bytes = await fsp.readFile(file).catch(() => Buffer.alloc(0));
  const fileText = decodeTextFile(bytes);
  return fileText?.includes(text) === true;
}

/** Holds back each retirement whose replacement won't arrive. */
function holdOrphanedRetirements(steps: readonly StepResult[]): readonly StepResult[] {
  const awaitedIds = new Set(steps.map(({ awaitedId }) => awaitedId));
  const blockedReplacements = steps.filter((step) => awaitedIds.has(step.id) && isBlocked(step));
  const blockedIds = new Set(blockedReplacements.map(({ id }) => id));
  return steps.map((step) => {
    const isOrphaned = step.awaitedId !== undefined && blockedIds.has(step.awaitedId);
    if (step.version === undefined || !isOrphaned) return step;
    const held = `Readers still see "${toSingleLine(step.title)}" as current, because its replacement wasn't shared.`;
    return { ...step, version: undefined, held };
  });
}

/** Whether a step sends nothing, or a version that the scan for secrets will reject. */
function isBlocked({ version }: Step): boolean {
  if (version === undefined) return true;
  return version.allow_secret !== true && findSecret(version.content) !== undefined;
}

/**
 * Queues and sends the steps' versions.
 * @param earlierVersions the versions that the project had shared or queued before this change
 */
async function shareVersions(
  loaded: LoadedProject,
  { isResend = false }: Plan,
  steps: readonly StepResult[],
  earlierVersions: VersionIndex,
  options: SendOptions,
): Promise<ShareResult> {
  if (isResend && steps.length > 0) await startResend(loaded.getFolder());
  const hashedSteps = isResend ? steps : await addSourceHashes(loaded, steps);
  const versions = await listVersionsWithSources(loaded, hashedSteps, earlierVersions);
  const linkFolders = await findLinkFolders(loaded, steps);
  const isArrival = ({ id, supersedes, meta }: PublishedEntry): boolean =>
    supersedes === undefined ? !earlierVersions.has(id) : isMergeTool(meta?.tool);
  return queueAndSend(loaded.paths.root, versions, {
    ...loaded.options,
    askGit: loaded.askGit,
    // Without a tool, resent versions keep the `meta` that they have.
    tool: isResend ? undefined : loaded.options.tool,
    timeoutMs: options.timeoutMs,
    bulk: options.bulk,
    linkFolders,
    places: new Map(hashedSteps.map(({ version, secretSource, location }) => [version?.id, secretSource ?? location])),
    isArrival,
    isFirstShare: earlierVersions.size === 0,
    isAfterFirstImport: !isResend && isAfterFirstImport([...earlierVersions.keys()], versions),
    assertCurrent: () => assertSameBases(loaded, steps),
  });
}

/**
 * Throws if an entry's newest version was retracted, or another one was queued, since its step was planned.
 *
 * A version that is queued after its base was retracted counts as a deliberate correction, and one that follows a
 * queued version takes its place. Neither may happen by accident. The sender checks for teammates' versions.
 */
async function assertSameBases(loaded: LoadedProject, steps: readonly Step[]): Promise<void> {
  if (steps.every(({ base }) => base === undefined)) return;
  const index = await readVersions(loaded.getFolder());
  for (const { id, title, base, version } of steps) {
    const versions = index.get(base?.id ?? '') ?? [];
    const newest = versions.at(-1);
    const wasRetracted = base?.isRetracted === false && versions.some((old) => old.id === base.id && old.redacted);
    const isNewestQueued = newest !== undefined && newest.sequence === undefined;
    const hasOtherQueued = isNewestQueued && newest.id !== base?.id && newest.id !== version?.id;
    if (wasRetracted) throw createChangedError(`Entry ${id}`);
    if (hasOtherQueued) throw createChangedError(`"${toSingleLine(title)}"`);
  }
}

/** Finds the versions that link to a neighbor of their file, and that file's folder. */
async function findLinkFolders(loaded: LoadedProject, steps: readonly StepResult[]): Promise<Map<string, string>> {
  const linkFolders = new Map<string, string>();
  for (const { id, version, location } of steps) {
    if (version === undefined || !mayHaveRelativeLink(version.content)) continue;
    let file = location?.file;
    if (file === undefined) {
      const item = await loaded.findItem(id);
      file = item?.location?.file;
    }
    if (file === undefined) continue;
    const linkFolder = findLocalLinkFolder(loaded.paths, version.content, file);
    if (linkFolder !== undefined) linkFolders.set(version.id, linkFolder);
  }
  return linkFolders;
}

/**
 * Whether a project is past its first import, so that an entry with an old date is news.
 * @param sharedIds the versions that the project has shared. A record or an imported entry has a derived ID.
 */
function isAfterFirstImport(sharedIds: readonly string[], versions: readonly PublishedEntry[]): boolean {
  // A job shares all that is merged, so its first run was the import. A person may share a new entry before the old
  // ones.
  const isJob = versions.some(({ meta }) => meta?.tool === JOB_TOOL);
  if (isJob) return sharedIds.length > 0;
  const cutoffMs = Date.now() - BACKLOG_AGE_MS;
  return sharedIds.some((id) => {
    if (isDerivedId(id)) return true;
    const createdMs = getIdTime(id);
    return createdMs !== undefined && createdMs < cutoffMs;
  });
}

/** A share also sends the entries that were queued earlier, and no step has their outcomes. */
function describeEarlierRejections(
  outcomes: ShareResult['outcomes'],
  rejections: ShareResult['rejections'],
  versions: VersionIndex,
): string[] {
  const ownIds = new Set(outcomes.map(({ id }) => id));
  const earlierRejections = rejections.filter(({ entry }) => !ownIds.has(entry.id));
  return earlierRejections.map(({ entry, error }) => {
    const subject = mustOmitTitle(error)
      ? `Entry ${findEntryId(entry, versions)}`
      : `"${toSingleLine(getTitle(entry.content))}"`;
    return `${subject}, which was queued earlier, was rejected: ${error.message}`;
  });
}

/** Whether a label opens an entry. A record in the checkout wins over any that only the hub has. */
async function isUsableLabel(loaded: LoadedProject, id: string, label: string, number: number): Promise<boolean> {
  const records = await loaded.readRecords();
  if (records.find(id) !== undefined) return !records.isAmbiguous(label);
  return loaded.getCatalog().isUsableLabel(label, number);
}

/** Adds the outcome to a step, with what a message needs to name its entry. */
async function addOutcome(
  loaded: LoadedProject,
  step: StepResult,
  outcome: ShareOutcome | undefined,
  earlierVersions: VersionIndex,
): Promise<StepResult> {
  if (outcome === undefined) return { ...step, outcome };
  if (outcome.kind !== 'shared') {
    // Text that was queued has passed the scan for secrets, but rejected text may not have.
    const fallback = outcome.kind === 'pending' ? quoteTitle(step.title) : step.id;
    const name = nameVersion({ id: step.base?.id ?? step.id }, earlierVersions, fallback);
    return { ...step, outcome: { ...outcome, name } };
  }
  const entryVersions = earlierVersions.get(step.base?.id ?? '');
  const number = getFirstNumber(entryVersions) ?? outcome.sequence;
  const label = step.version && describeRecord(step.version)?.label;
  if (label === undefined) return { ...step, outcome: { ...outcome, number } };
  const avoidsLabel =
    loaded.options.wording?.suggestsNumbers === true && !(await isUsableLabel(loaded, step.id, label, number));
  return { ...step, outcome: avoidsLabel ? { ...outcome, number } : { ...outcome, number, label } };
}
