/** Sends a plan's versions: asks its questions, checks that it is still valid, queues, and sends. */

import fsp from 'node:fs/promises';
import { type HubError, onHubError } from '../../base/errors';
import { BACKLOG_AGE_MS } from '../../entry/backlog';
import { checkPublishedEntry, getTitle, type PublishedEntry } from '../../entry/entry';
import { getIdTime } from '../../entry/entry-time';
import { getFirstNumber } from '../../entry/shared-versions';
import { isMergeTool, JOB_TOOL } from '../../entry/stage';
import { NO_DRAFTS_NOTICE } from '../../entry/stage-notes';
import { toSingleLine } from '../../entry/untrusted-text';
import { mayHaveRelativeLink } from '../../markdown/linked-paths';
import { isDerivedId } from '../../markdown/model';
import { findSecret } from '../../protocol/secret-scanner';
import { decodeTextFile } from '../../rules/base/decode';
import { startBackfill } from '../outbox/backfill-marker';
import { readVersions } from '../outbox/entry-versions';
import { findLocalLinkFolder } from '../project/link-folder';
import { type ChangeResult, type Plan, type Question, type Step, type StepResult, toError } from './change';
import { createChangedError } from './edit-files';
import type { LoadedProject } from './loaded-project';
import { type BulkOptions, share, type ShareResult } from './queue-and-send';

export interface SendOptions {
  /**
   * Puts a question to the user.
   * @returns undefined if nobody can be asked. Unshared edits are then sent, and anything else is rejected.
   */
  readonly ask?: ((question: Question, step: Step) => Promise<boolean | undefined> | boolean | undefined) | undefined;
  /** `--allow-secret`. It is sent even if no secret is found here, because an older hub's scan is stricter. */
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

const refuse = (step: StepResult, error: HubError): StepResult => ({
  ...step,
  held: undefined,
  version: undefined,
  outcome: { kind: 'refused', id: step.id, error },
});

const hasText = async ({ file, text }: { readonly file: string; readonly text: string }): Promise<boolean> =>
  decodeTextFile(await fsp.readFile(file).catch(() => Buffer.alloc(0)))?.includes(text) === true;

/** @returns the step, which has a version only if that is to be sent */
async function decide(step: StepResult, { ask, allowsSecret }: SendOptions): Promise<StepResult> {
  const { question, refusal, location } = step;
  const answer = question === undefined ? undefined : await ask?.(question, step);
  if (answer === false) return { ...step, version: undefined };
  if (refusal !== undefined && answer !== true) return refuse(step, toError(refusal));
  if (step.version === undefined) return step;
  const secret = findSecret(step.version.content);
  // A ctx token is always rejected.
  const isAllowable = secret !== undefined && !secret.isCtxToken;
  const secretAnswer = isAllowable ? (allowsSecret ?? (await ask?.('secret', step))) : undefined;
  if (secretAnswer === false) return { ...step, held: undefined, version: undefined };
  if ((answer ?? secretAnswer) !== undefined && location !== undefined && !(await hasText(location)))
    return refuse(step, createChangedError(location.file));
  const isAllowed = allowsSecret === true || secretAnswer === true;
  const version: PublishedEntry = isAllowed ? { ...step.version, allow_secret: true } : step.version;
  try {
    checkPublishedEntry(version);
  } catch (error) {
    return onHubError((invalid) => refuse(step, invalid))(error);
  }
  return { ...step, held: undefined, version };
}

/** Holds back each retirement whose replacement won't arrive. */
function holdOrphanedRetirements(steps: readonly StepResult[]): readonly StepResult[] {
  const isBlocked = ({ version }: Step): boolean =>
    version === undefined || (version.allow_secret !== true && findSecret(version.content) !== undefined);
  const awaitedIds = new Set(steps.map(({ awaitedId }) => awaitedId));
  const blockedIds = new Set(steps.filter((step) => awaitedIds.has(step.id) && isBlocked(step)).map(({ id }) => id));
  const hold = (step: StepResult): StepResult => ({
    ...step,
    version: undefined,
    held: `Readers still see "${toSingleLine(step.title)}" as current, because its replacement wasn't shared.`,
  });
  return steps.map((step) => (step.version !== undefined && blockedIds.has(step.awaitedId ?? '') ? hold(step) : step));
}

/**
 * A version that is queued after its base was retracted counts as a deliberate correction, and one that follows a
 * queued version takes its place. Neither may happen by accident. The sender checks for teammates' versions.
 */
async function assertSameBases(loaded: LoadedProject, steps: readonly Step[]): Promise<void> {
  if (steps.every(({ base }) => base === undefined)) return;
  const index = await readVersions(loaded.getFolder());
  for (const { title, base, version } of steps) {
    const versions = index.get(base?.id ?? '') ?? [];
    const newest = versions.at(-1);
    const wasRetracted = base?.isRetracted === false && versions.some(({ id, redacted }) => id === base.id && redacted);
    const hasOtherQueued =
      newest !== undefined && newest.sequence === undefined && ![base?.id, version?.id].includes(newest.id);
    if (wasRetracted || hasOtherQueued) throw createChangedError(`"${toSingleLine(title)}"`);
  }
}

/** Finds the versions that link to a neighbor of their file, and that file's folder. */
async function findLinkFolders(loaded: LoadedProject, steps: readonly StepResult[]): Promise<Map<string, string>> {
  const linkFolders = new Map<string, string>();
  for (const { id, version, location } of steps) {
    if (version === undefined || !mayHaveRelativeLink(version.content)) continue;
    const { file } = location ?? (await loaded.findItem(id))?.location ?? {};
    const linkFolder = file && findLocalLinkFolder(loaded.paths, version.content, file);
    if (linkFolder !== undefined) linkFolders.set(version.id, linkFolder);
  }
  return linkFolders;
}

/**
 * Whether a project is past its first import, so that an entry with an old date is news.
 * @param sharedIds the versions that it has shared. A record or an imported entry has a derived ID.
 */
function isAfterFirstImport(sharedIds: readonly string[], versions: readonly PublishedEntry[]): boolean {
  // A job shares all that is merged, so its first run was the import. A person may share a new entry before the old ones.
  if (versions.some(({ meta }) => meta?.tool === JOB_TOOL)) return sharedIds.length > 0;
  const oldMs = Date.now() - BACKLOG_AGE_MS;
  return sharedIds.some((id) => isDerivedId(id) || (getIdTime(id) ?? Infinity) < oldMs);
}

/** A share also sends the entries that were queued earlier, and no step has their outcomes. */
function describeEarlierRejections(outcomes: ShareResult['outcomes'], rejections: ShareResult['rejections']): string[] {
  const ownIds = new Set(outcomes.map(({ id }) => id));
  return rejections
    .filter(({ entry }) => !ownIds.has(entry.id))
    .map(
      ({ entry, error }) =>
        `"${toSingleLine(getTitle(entry.content))}", which was queued earlier, was rejected: ${error.message}`,
    );
}

export async function sendSteps(
  loaded: LoadedProject,
  { isResend = false }: Plan,
  savedSteps: readonly StepResult[],
  options: SendOptions,
): Promise<Omit<ChangeResult, 'outcomes'>> {
  const decidedSteps: StepResult[] = [];
  for (const step of savedSteps) decidedSteps.push(await decide(step, options));
  const steps = holdOrphanedRetirements(decidedSteps);
  const sendingSteps = steps.filter(({ version }) => version !== undefined);
  if (sendingSteps.length === 0 && options.sendsQueued !== true) return { steps };
  const { onNotice } = loaded.options;
  for (const warning of new Set(sendingSteps.flatMap((step) => step.warning ?? []))) onNotice?.(warning);
  const earlierVersions = await loaded.readVersions();
  if (isResend && sendingSteps.length > 0) await startBackfill(loaded.getFolder());
  const versions = sendingSteps.flatMap(({ version }) => version ?? []);
  const { outcomes, ...totals } = await share(loaded.paths.root, versions, {
    ...loaded.options,
    ...(isResend && { tool: undefined }),
    timeoutMs: options.timeoutMs,
    bulk: options.bulk,
    linkFolders: await findLinkFolders(loaded, sendingSteps),
    isArrival: ({ id, supersedes, meta }) =>
      supersedes === undefined ? !earlierVersions.has(id) : isMergeTool(meta?.tool),
    isFirstShare: earlierVersions.size === 0,
    isAfterFirstImport: !isResend && isAfterFirstImport([...earlierVersions.keys()], versions),
    assertCurrent: () => assertSameBases(loaded, sendingSteps),
  });
  const earlierRejections = describeEarlierRejections(outcomes, totals.rejections);
  if (options.sendsQueued !== true) earlierRejections.forEach((notice) => onNotice?.(notice));
  const outcomesByStep = new Map(sendingSteps.map((step, index) => [step, outcomes[index]]));
  const addOutcome = (step: StepResult): StepResult => {
    const outcome = step.outcome ?? outcomesByStep.get(step);
    if (outcome?.kind !== 'shared') return { ...step, outcome };
    const number = getFirstNumber(earlierVersions.get(step.base?.id ?? '')) ?? outcome.sequence;
    const wasUnmarked = step.version?.meta?.draft !== undefined && outcome.draft === undefined;
    return { ...step, outcome: { ...outcome, number }, ...(wasUnmarked && { warning: NO_DRAFTS_NOTICE }) };
  };
  const earlyRejections = steps.flatMap(({ id, outcome }) =>
    outcome?.kind === 'refused' ? { entry: { id }, error: outcome.error } : [],
  );
  return {
    steps: steps.map(addOutcome),
    totals: { ...totals, rejections: [...earlyRejections, ...totals.rejections], earlierRejections },
  };
}
