/** `ctx hub mirror --org`: previews, adds and removes an organization. */

import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { showProgress } from '../../core/machine/terminal/process-io';
import { chooseWording } from '../../core/model/entry/wording';
import { parseGlobs, parseOrganizationAddress } from '../mirror/organization/address';
import type { MirrorList } from '../mirror/organization/organization-actions';
import type { OrganizationPreview } from '../mirror/organization/organization-service';
import type { Progress } from '../mirror/organization/progress';
import type { OrganizationRequest } from '../mirror/organization/settings';
import { confirm } from './command-helpers';
import {
  askAboutGuides,
  askAboutImages,
  findStopped,
  type MirrorRun,
  printMirrors,
  printPreview,
  request,
} from './mirror-run';
import { suggestSemanticSearch } from './model-progress';
import { countImages, formatOrganizationPreview, toOrganizationPreviewJson } from './organization-text';

const POLL_MS = 1_000;
const LOG_INTERVAL_MS = 10_000;

async function requestWithProgress<T>(run: MirrorRun, label: string, action: string, parameters: object): Promise<T> {
  const progress = showProgress(run.io, label, LOG_INTERVAL_MS);
  const finished = new AbortController();
  const poll = async (): Promise<never> => {
    for (;;) {
      await delay(POLL_MS, undefined, { signal: finished.signal });
      const { done, total } = await request<Progress>(run, 'org_progress');
      finished.signal.throwIfAborted();
      progress.update(done, total);
    }
  };

  // Ignore errors from polling, because the request itself reports a hub that doesn't respond.
  poll().catch(() => undefined);
  try {
    return await request<T>(run, action, parameters);
  } finally {
    finished.abort();
    progress.end();
  }
}

/**
 * Shows what following an organization would do, asks, and does it.
 * @returns nothing in a dry run
 */
export async function addOrganization(run: MirrorRun, settings: OrganizationRequest): Promise<MirrorList | undefined> {
  const { io, flags } = run;
  if (io.stderrIsTty) io.stderr('Listing the repositories…\n');
  const preview = await requestWithProgress<OrganizationPreview>(run, 'Looking for ADRs', 'org_preview', settings);
  const { planId, organization, additions, guideOnlyCount } = preview;
  if (flags.guides === true) await suggestSemanticSearch(run.dataDir, io);

  if (flags.dryRun === true) {
    run.printResult(
      'hub_organization_preview',
      toOrganizationPreviewJson(preview),
      formatOrganizationPreview(preview, chooseWording(run.io)),
    );
    return undefined;
  }
  printPreview(run, formatOrganizationPreview(preview, chooseWording(run.io)));

  const hasGuides =
    guideOnlyCount > 0 || additions.some((addition) => addition.preview.guides?.isMoreThanReadme === true);
  const guides = organization.guides === undefined && hasGuides ? await askAboutGuides(run, 'guides') : undefined;
  // Preview again, because repositories that have only guides now become projects too.
  if (guides === true) return addOrganization(run, { ...settings, guides });

  const isUndecided = organization.guides === true && organization.images === undefined;
  const images = isUndecided ? await askAboutImages(run, countImages(preview)) : undefined;
  if (images === true) return addOrganization(run, { ...settings, images });

  const declined = { declinesGuides: guides === false, declinesImages: images === false };
  if (await confirm(run, 'Mirror the organization?', 'mirror the organization'))
    return requestWithProgress<MirrorList>(run, 'Publishing', 'org_add', { planId, ...declined });
  await request(run, 'org_discard', { planId });
  throw new HubError('usage', 'Nothing was changed.');
}

function resolveTokenFile({ io }: MirrorRun, name: string): string {
  const file = path.resolve(io.cwd, name);
  // The hub reads the file repeatedly, so it can't be a stream such as `/dev/stdin` or `/dev/fd/3`. The error doesn't
  // repeat the name, because the user may have passed the token itself.
  const isStream = /^\/(?:dev\/(?:fd\/|std)|proc\/)/.test(file);
  if (fs.existsSync(file) && !isStream) return file;
  throw new HubError('usage', "--token-file must name a file that the hub's user can keep reading.");
}

export async function runOrganization(run: MirrorRun, address: string): Promise<void> {
  const { tokenFile, include, exclude, guides, images, dryRun } = run.flags;
  const kind = findStopped(run.flags);
  const url = parseOrganizationAddress(address);

  // `--no-guides` and `--no-images` take effect at once, without a preview.
  const isStopped =
    kind !== undefined &&
    dryRun !== true &&
    (await request<{ readonly stopped: boolean }>(run, `org_stop_${kind}`, { url })).stopped;
  if (isStopped) {
    run.io.stderr(`Stopped publishing the ${kind} of ${url}.\n`);
    const hasSettings = [tokenFile, include, exclude, run.flags.private].some((flag) => flag !== undefined);
    if (!hasSettings && guides !== true) {
      printMirrors(run, await request<MirrorList>(run, 'list'), false);
      return;
    }
  }

  const list = await addOrganization(run, {
    url,
    guides,
    images,
    tokenFile: tokenFile && resolveTokenFile(run, tokenFile),
    include: include && parseGlobs(include),
    exclude: exclude && parseGlobs(exclude),
    includesPrivate: run.flags.private,
  });
  if (list !== undefined) printMirrors(run, list, true);
}

export async function runRemoveOrganization(run: MirrorRun, address: string): Promise<void> {
  const url = parseOrganizationAddress(address);
  const { projects } = await request<{ readonly projects?: readonly string[] }>(run, 'org_remove', { url });
  if (projects === undefined)
    throw new HubError('usage', `The hub doesn't follow ${url}. To list what it mirrors: ctx hub mirror`);
  const text = `Stopped following ${url}, and removed ${pluralize(projects.length, 'mirror')}. Their entries stay, and archived projects stay archived.\n`;
  run.printResult('hub_organization_removed', { url, projects }, text);
}
