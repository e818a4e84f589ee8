/**
 * Carries out `ctx hub hide`, `unhide` and `redact` for guides (pages such as a README). Each of these is a "mark".
 * Hiding or redacting stores a "hold", which keeps the guide from readers, and the mark `shown` undoes a hide. A node
 * can mark only the guides whose mirror it knows.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { type ErrorCode, HubError } from '../../core/base/errors';
import { shellCommand } from '../../core/base/shell-quote';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import type { GuideMarkReport } from '../../core/model/protocol/responses';
import type { StoredMirror } from '../data-dir/mirror-list';
import { GUIDE_MARK } from '../monitoring/audit-log';
import type { GuideMarker, MarkedGuide } from '../server/entries/entry-marker';
import { type Match, findSharedLines, type SharedLines } from '../server/entries/find-repeats';
import { ALL_GUIDES, type GuideMark, type HoldDetails } from '../state/guide-holds';
import { toCheckedText } from '../withholding/guide-text';
import { addKeptLines } from '../withholding/kept-lines';
import { rememberGuide } from './guide-lines';
import type { MirrorService } from './mirror-service';
import { findMirror, isPublisher, toHubError, changeMirror, type PassContext } from './pass-context';

/** How long `unhide` waits for the pass that publishes the guide again. The command's own time limit is longer. */
const PASS_WAIT_MS = 20_000;

const describeOtherNode = (project: string): string =>
  `The guides of ${project} weren't changed, because its mirror isn't shared with this node. Run this command on the node that runs the mirror.`;

/** The errors of a hub that can't store a mark. */
const WRITE_FAILURES: readonly ErrorCode[] = ['no_leader', 'timeout', 'disk_full', 'io_failed', 'store_failed'];

/**
 * Finds the published guides that have any of these newly withheld lines, and stores the lines as "kept" (see
 * `kept-lines.ts`). Those guides then stay published, even if the index is lost before the next pass.
 *
 * A node whose index is behind that of the node which runs the mirror stores nothing, and leaves that to the next pass.
 * Its index may have a line that an edit has since removed, and a revert could publish that line again if it were kept.
 */
async function keepGuideLines(
  context: PassContext,
  project: string,
  lines: ReadonlySet<string>,
): Promise<readonly Match[]> {
  // This is undefined if the index was built before the hub started. Only a single hub keeps such an index, and it has
  // no other node to be behind, so its lines can be stored as kept.
  const indexedCommit = context.guides.indexedCommits.get(project);
  const found: (SharedLines & { readonly path: string })[] = [];
  for (const path of (await context.guides.listPaths(project)) ?? []) {
    const guide = await context.guides.read(project, path);
    const shared = findSharedLines(guide === undefined ? '' : toCheckedText(guide), lines);
    if (shared.lineCount > 0) found.push({ path, ...shared });
  }
  const keep = (mirror: StoredMirror): StoredMirror => {
    const isBehind = indexedCommit !== undefined && indexedCommit !== mirror.guideCommit;
    if (isBehind || mirror.keptLines === undefined) return mirror;
    return { ...mirror, keptLines: addKeptLines(mirror.keptLines, found) };
  };
  // After a failure, the next pass adds them.
  if (found.length > 0) await changeMirror(context, project, keep).catch(() => undefined);
  return found.map(({ path, ...shared }) => ({ kind: 'guide', name: `${project}/${path}`, ...shared }));
}

export class MirrorGuideMarker implements GuideMarker {
  constructor(private readonly getService: () => MirrorService) {}

  /** Hides, shows or redacts one guide. It throws only `HubError`, because any other error would stop the hub. */
  markGuide(request: GuideMark, actor: string): Promise<MarkedGuide> {
    return this.markPath(request, actor).catch((error: unknown) => {
      throw toHubError(error);
    });
  }

  keepLines(project: string, lines: ReadonlySet<string>): Promise<readonly Match[]> {
    // The erasure has succeeded, even if the index has just failed.
    return keepGuideLines(this.getService().context, project, lines).catch(() => []);
  }

  private async markPath(request: GuideMark, actor: string): Promise<MarkedGuide> {
    const { project, path, mark } = request;
    const service = this.getService();
    const { context } = service;
    const mirrorLocation = await this.locate(project);
    if (mirrorLocation === 'elsewhere') throw new HubError('invalid', describeOtherNode(project));

    // Check that the path is a guide's: one that has a hold, is published, or was left out by the last pass.
    const name = toSingleLine(`${project}/${path}`, 300);
    const holds = context.guides.listActiveHolds(project).filter((hold) => hold.path === path);
    const guide = await context.guides.read(project, path);
    const paths = await context.guides.listPaths(project);
    const { held = [], skipped = [] } = service.findPass(project)?.guides ?? {};
    const isGuidePath =
      holds.length > 0 || paths?.includes(path) === true || [...held, ...skipped].some(({ file }) => file === path);

    // Without an index, any path will do, because an operator repeats redactions before resuming a restored mirror.
    if (!isGuidePath && (paths !== undefined || mirrorLocation === 'nowhere'))
      throw new HubError('invalid', `This hub has no guide ${name}. For an ADR or another entry, give its number.`);
    if (mark === 'shown' && holds.some(({ cause }) => cause === 'redacted'))
      throw new HubError(
        'invalid',
        `${name} was redacted, which can't be undone. Once it is cleaned, release it with: ${shellCommand`ctx hub mirror --allow ${name}`}`,
      );

    // Apply the mark. The guide was read above, because a hold takes it out of the index.
    const { engine, listGuideHolds } = context.hub;
    const { details, ...remembered } = await rememberGuide(engine, request, guide, listGuideHolds(project));
    await this.apply(request, actor, details);
    await this.update(request);

    // Add a notice if an unhidden guide isn't back yet, or if the path couldn't be checked.
    const isMissing = mark === 'shown' && (await context.guides.listPaths(project))?.includes(path) !== true;
    if (isMissing)
      return { ...remembered, guides: { path, notice: "Readers don't get it yet. To see why: ctx hub mirror" } };
    if (isGuidePath || mark === 'shown') return { ...remembered, guides: { path } };

    const cause = service.isRunHere(project)
      ? `${project} publishes no guides now`
      : `This node doesn't have the guides of ${project}`;
    const notice = `${cause}, so the path wasn't checked. For an ADR, give its number instead.`;
    return { ...remembered, guides: { path, notice } };
  }

  /** Hides or unhides all of a project's guides. Returns undefined if there is nothing to report about guides. */
  async markProject(project: string, mark: 'hidden' | 'shown', actor: string): Promise<GuideMarkReport | undefined> {
    const service = this.getService();
    const { context } = service;
    await context.hub.engine.catchUp();
    const hasGuides = context.hub.engine.clients.findMirror(project)?.last_pass?.has_guides === true;

    const markHere = async (): Promise<GuideMarkReport | undefined> => {
      const mirrorLocation = await this.locate(project);
      const isHidden = context.guides.listActiveHolds(project).some(({ path }) => path === ALL_GUIDES);
      if (mirrorLocation === 'here' || isHidden) await this.apply({ project, path: ALL_GUIDES, mark }, actor);
      if (mirrorLocation !== 'elsewhere') return findMirror(context, project)?.guides === true ? {} : undefined;

      if (mark === 'hidden') return hasGuides ? { unchanged: true, notice: describeOtherNode(project) } : undefined;
      if (hasGuides) return undefined;

      // Other nodes can't tell a project whose guides are hidden from one without any.
      return {
        unchanged: true,
        notice: `If the guides of ${project} are hidden, also run this on the node that runs the mirror.`,
      };
    };

    // A corrupt list must not keep the entries from being hidden.
    return markHere().catch(async (error: unknown) => {
      const { message } = await this.explainFailure({ project, path: ALL_GUIDES, mark }, toHubError(error));
      return { unchanged: true, notice: message };
    });
  }

  /** If a guide couldn't be hidden and readers still get it, adds advice on how to stop that to the error. */
  async explainFailure({ project, path, mark }: GuideMark, error: HubError): Promise<HubError> {
    const { code, outcome, retryAfterMs, message } = error;
    if (mark === 'shown' || !WRITE_FAILURES.includes(code) || !(await this.isServed(project, path))) return error;
    const name = path === ALL_GUIDES ? `the guides of ${project}` : toSingleLine(`${project}/${path}`, 300);
    const onEveryNode = this.getService().context.sharing.nodeId === undefined ? '' : ' on every running node';
    const advice = `Readers still get ${name}. To stop that now, run "ctx hub stop"${onEveryNode}. A start brings that back, so once the cause is fixed, block readers with a firewall or your proxy, start the hub, and repeat this command.`;
    return new HubError(code, message, {
      advice,
      outcome,
      cause: error,
      ...(retryAfterMs !== undefined && { retryAfterMs }),
    });
  }

  /** Starts a pass after a mark. For `unhide`, waits a while for it, since only a pass brings a guide back. */
  async update({ project, mark }: Omit<GuideMark, 'path'>): Promise<void> {
    const service = this.getService();
    if (findMirror(service.context, project)?.guides !== true) return;
    const pass = service.refresh(project);
    if (mark === 'shown') await Promise.race([pass, delay(PASS_WAIT_MS, undefined, { ref: false })]);
  }

  settled(): Promise<void> {
    return this.getService().context.guides.settled();
  }

  /** Whether this node serves the guide or, if it has no index of the project, another node may. */
  private async isServed(project: string, path: string): Promise<boolean> {
    const { guides, hub } = this.getService().context;
    if (guides.listActiveHolds(project).some((hold) => [path, ALL_GUIDES].includes(hold.path))) return false;
    const paths = await guides.listPaths(project).catch(() => undefined);
    if (paths === undefined) return hub.engine.clients.findMirror(project)?.last_pass?.has_guides === true;
    return path === ALL_GUIDES ? paths.length > 0 : paths.includes(path);
  }

  /** Says whether this node has a project's mirror, only another node has it, or there is none. */
  private async locate(project: string): Promise<'here' | 'elsewhere' | 'nowhere'> {
    const { context, load } = this.getService();
    await load();
    await context.guides.load();
    const mirror = findMirror(context, project);
    if (mirror !== undefined && (mirror.paused || isPublisher(context, mirror))) return 'here';
    return context.hub.engine.clients.findMirror(project) === undefined ? 'nowhere' : 'elsewhere';
  }

  private async apply(request: GuideMark, actor: string, details?: HoldDetails): Promise<void> {
    const { guides, hub } = this.getService().context;
    await guides.mark(request, details);
    hub.audit.note(GUIDE_MARK, { by: actor, ...request });
  }
}
