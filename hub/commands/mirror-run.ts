/**
 * Helpers for all forms of `ctx hub mirror`: the command's options, its requests to the running hub, its prompts, and
 * the list of mirrors that it prints.
 */

import { ERROR_CODE_INFO } from '../../core/base/errors';
import { DAY_MS, pluralize } from '../../core/base/units';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import { chooseWording } from '../../core/model/entry/wording';
import type { MirrorStatus } from '../mirror/mirror-service';
import type { MirrorList } from '../mirror/organization/organization-actions';
import type { CommandFlags, CommandRun } from './command-helpers';
import { formatMirror, isUneventful, toMirrorJson } from './mirror-text';
import { formatOrganization, toOrganizationJson } from './organization-text';

/** The parsed options: first those with a value, then the switches, then those that can be repeated. */
export type MirrorFlags = CommandFlags<
  'project' | 'branch' | 'folder' | 'remove' | 'archive' | 'org' | 'tokenFile',
  'now' | 'resume' | 'reread' | 'yes' | 'dryRun' | 'findRecords' | 'private' | 'guides' | 'images'
> &
  Readonly<
    Partial<Record<'records' | 'addGuides' | 'dropGuides' | 'allow' | 'include' | 'exclude', readonly string[]>>
  >;
export type MirrorRun = CommandRun<MirrorFlags> & {
  /** The lines that previews have already printed, which the result doesn't repeat. */
  readonly printedLines: Set<string>;
};

/** What a mirror publishes only if an operator asks. */
export type Extra = 'guides' | 'images';

/** Returns what `--no-guides` or `--no-images` turns off. Turning off guides turns off images too. */
export const findStopped = (flags: MirrorFlags): Extra | undefined =>
  (['guides', 'images'] as const).find((kind) => flags[kind] === false);

/** The hub limits each step of a pass, so this only ends the wait for a hub that is hung. */
const TIMEOUT_MS = DAY_MS;

export const NO_MIRRORS = 'No repository is mirrored. To add one: ctx hub mirror <url>';

export const request = async <T>({ dataDir, io }: MirrorRun, action: string, parameters: object = {}): Promise<T> =>
  (await requestLocalHub(dataDir, `mirror_${action}`, parameters, TIMEOUT_MS, io.signal)) as T;

export const requestMirrors = async (
  run: MirrorRun,
  action: string,
  parameters?: object,
): Promise<readonly MirrorStatus[]> => (await request<MirrorList>(run, action, parameters)).mirrors;

export function printPreview({ io, printedLines }: MirrorRun, text: string): void {
  io.stderr(text);
  for (const line of text.split('\n')) printedLines.add(line.trim());
}

/**
 * Prints the mirrors and organizations.
 *
 * @param isUpdate whether the command has run passes. If so, a failed pass sets the exit code.
 */
export function printMirrors(run: MirrorRun, { mirrors, organizations = [] }: MirrorList, isUpdate: boolean): void {
  const followedUrls = new Set(organizations.map(({ organization }) => organization.url));
  // An organization's mirrors with nothing to report are listed under it, and get no block of their own.
  const isFolded = (mirror: MirrorList['mirrors'][number]): boolean =>
    followedUrls.has(mirror.settings?.member?.organization ?? '') && isUneventful(mirror);
  const organizationBlocks = organizations.map((status) => {
    const members = mirrors.filter(({ settings }) => settings?.member?.organization === status.organization.url);
    return formatOrganization(status, members.filter(isFolded), isUpdate, run.printedLines, chooseWording(run.io));
  });
  const mirrorBlocks = mirrors
    .filter((mirror) => !isFolded(mirror))
    .map((mirror) => formatMirror(mirror, isUpdate, run.printedLines));
  const blocks = [...organizationBlocks, ...mirrorBlocks];

  const json = {
    mirrors: mirrors.map(toMirrorJson),
    ...(organizations.length > 0 && { organizations: organizations.map(toOrganizationJson) }),
  };
  run.printResult('hub_mirrors', json, blocks.join('\n') || `${NO_MIRRORS}\n`);

  // The first failure or problem with an error code decides the exit code.
  const failures = [...organizations, ...mirrors].map(({ failure }) => failure);
  const problems = organizations.flatMap(({ outcome }) => outcome?.problems ?? []);
  const code = [...failures, ...problems].find((problem) => problem?.code !== undefined)?.code;
  if (isUpdate && code !== undefined) run.exit.code = ERROR_CODE_INFO[code].exit;
}

/**
 * Asks whether to publish something extra. `--yes` doesn't count as consent, because scripts pass it.
 * @returns undefined if there is nobody to ask
 */
async function askToPublish({ io, flags }: MirrorRun, question: string): Promise<boolean | undefined> {
  const skipsQuestion = flags.yes === true || flags.resume === true || flags.reread === true;
  if (skipsQuestion || !io.stdinIsTty) return undefined;
  return promptConfirm(`${question} [y/N] `, io.signal);
}

export const askAboutGuides = (run: MirrorRun, guides: string): Promise<boolean | undefined> =>
  askToPublish(run, `Also publish ${guides}, such as READMEs and runbooks, to the same readers?`);

/** Asks whether to publish images, unless there are none. */
export async function askAboutImages(run: MirrorRun, count: number): Promise<boolean | undefined> {
  if (count === 0) return undefined;
  const images = pluralize(count, 'image');
  return askToPublish(
    run,
    `Also publish the ${images} in guides, ADRs and entries? ctx can't check a screenshot for secrets.`,
  );
}
