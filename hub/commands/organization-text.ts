/** Formats what `ctx hub mirror` prints about an organization, which is a group of repositories on a code host. */

import { shellCommand } from '../../core/base/shell-quote';
import { formatUtcTime, pluralize } from '../../core/base/units';
import { formatOmissions } from '../../core/documents/guides/page-summary';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import type { Wording } from '../../core/model/entry/wording';
import { hasLimitedGuides } from '../data-dir/mirror-list';
import type { Organization } from '../data-dir/organization-list';
import type { MirrorStatus } from '../mirror/mirror-service';
import type { ChangeKind, MemberChange } from '../mirror/organization/compare';
import type { OrganizationPreview, OrganizationStatus } from '../mirror/organization/organization-service';
import type { Addition, OrganizationPlan } from '../mirror/organization/plan';
import { PAUSE_REASONS } from '../mirror/pauses';
import {
  adviseAddingGuides,
  describeGuides,
  formatGuideFindings,
  formatImages,
  formatLines,
  formatList,
  formatReaders,
  MERGE_NOTICE,
  omitPrinted,
  summarizeMirror,
  toErrorJson,
  toPreviewJson,
  describeRunner,
} from './mirror-text';

const MAX_DETAILS = 3;

type Findings = Pick<OrganizationPlan, 'hiddenCount' | 'leftOut' | 'problems' | 'unusedGlobs'>;

const countRepositories = (count: number): string => pluralize(count, 'repository', 'repositories');

function formatSettings({ include, exclude, includesPrivate, guides, images }: Organization): string {
  const parts = [includesPrivate ? 'public and private repositories' : 'public repositories'];
  if (include.length > 0) parts.push(`matching ${include.join(', ')}`);
  if (exclude.length > 0) parts.push(`except ${exclude.join(', ')}`);
  if (guides === true) parts.push(images === true ? 'with guides and images' : 'with guides');
  return parts.join(', ');
}

/** Says which repositories aren't mirrored, and why. */
function formatFindings({ hiddenCount, leftOut, problems, unusedGlobs }: Findings, { adr }: Wording): string[] {
  const reasons: readonly (readonly [readonly string[], string])[] = [
    [leftOut.empty, `without ${adr}s or .context`],
    [leftOut.private, 'private (--private includes them)'],
    [leftOut.fork, leftOut.fork.length === 1 ? 'fork' : 'forks'],
    [leftOut.excluded, 'by --include or --exclude'],
    [leftOut.removed, 'removed by an operator (add each by its address)'],
  ];
  const counts = reasons.filter(([names]) => names.length > 0).map(([names, reason]) => `${names.length} ${reason}`);

  const lines: string[] = [];
  if (counts.length > 0) lines.push(`Left out: ${counts.join(', ')}`);
  if (leftOut.empty.length > 0) lines.push(`  Without ${adr}s: ${toSingleLine(leftOut.empty.join(', '), 300)}`);
  if (hiddenCount > 0) lines.push(`Not listed: ${countRepositories(hiddenCount)} that the hub can't read`);
  for (const glob of unusedGlobs) lines.push(`Warning: no repository matches ${glob}.`);

  const problemLines = problems.map(({ name, message }) => `${name}: ${message}`);
  return [...lines, ...formatList('Not mirrored:', problemLines)];
}

const countGuides = ({ guides }: Addition['preview']): number => guides?.count ?? 0;

/**
 * Counts the images that the organization's mirrors will publish once the preview is confirmed, or that they would
 * publish with `--images`.
 */
export const countImages = ({ additions, guideStarts = [] }: OrganizationPreview): number =>
  [...additions, ...guideStarts].reduce((sum, { preview }) => sum + (preview.guides?.images?.count ?? 0), 0);

function formatAddition({ repository: { name, isArchived, isPrivate }, preview }: Addition, wording: Wording): string {
  const { settings, found, retired, drafted = [], held, problems, leftOut, replaces } = preview;
  const guideCount = settings.guides === true ? countGuides(preview) : 0;
  const hasOtherContent = found.entries + found.rules + guideCount > 0;

  // What the repository has.
  const facts: string[] = [];
  if (found.records > 0 || !hasOtherContent) facts.push(pluralize(found.records, wording.adrInFull));
  if (found.entries > 0) facts.push(pluralize(found.entries, 'entry', 'entries'));
  if (found.rules > 0) facts.push(pluralize(found.rules, 'rule'));
  if (guideCount > 0) facts.push(pluralize(guideCount, 'guide'));
  if (isPrivate) facts.push('private');
  if (isArchived) facts.push('archived');

  // What the operator should know before confirming.
  if (retired.length > 0) facts.push(`retires ${retired.length} that the branch doesn't have`);
  if (drafted.length > 0) facts.push(`makes drafts of ${drafted.length} that aren't pushed`);
  if (held.length > 0) facts.push(`${held.length} held back`);
  if (problems.length > 0) facts.push(pluralize(problems.length, 'problem'));
  if (leftOut.length > 0) facts.push(`${pluralize(leftOut.length, 'folder')} left out`);
  if (replaces === 'mirror') facts.push("takes over another node's stale mirror");
  if (replaces === 'token' || replaces === 'link') facts.push(`revokes the ${replaces} of its share job`);

  const heading = settings.project === name ? name : `${name} as ${settings.project}`;
  return `${heading}: ${facts.join(', ')}`;
}

function listDetails({ preview }: Addition): string[] {
  const { held, problems, leftOut } = preview;
  return [...held, ...problems, ...leftOut].slice(0, MAX_DETAILS).map(({ file, message }) => `  ${file}: ${message}`);
}

function listGuideDetails({ preview: { settings, guides } }: Addition): string[] {
  if (settings.guides !== true || guides === undefined) return [];
  const { isMoreThanReadme, leftOut = [] } = guides;

  const lines: string[] = [];
  if (isMoreThanReadme) lines.push(describeGuides(guides));
  if (leftOut.length > 0) lines.push(`Pages left out: ${formatOmissions(leftOut, MAX_DETAILS)}`);
  lines.push(
    ...adviseAddingGuides(guides, settings.project),
    ...formatGuideFindings(guides, MAX_DETAILS),
    ...formatImages(guides, settings, MAX_DETAILS),
  );
  return lines.map((line) => `  ${line}`);
}

function formatGuideChanges(preview: OrganizationPreview): string[] {
  const { organization, additions, guideStarts = [], guideOptOuts = [], guideOnlyCount } = preview;
  const count = additions.reduce((sum, addition) => sum + countGuides(addition.preview), 0);
  const unpublished: string[] = [];
  if (organization.guides !== true && count > 0) unpublished.push(pluralize(count, 'guide'));
  if (guideOnlyCount > 0) unpublished.push(`${countRepositories(guideOnlyCount)} with only guides`);

  const starts = guideStarts.flatMap((start) => [
    `${start.preview.settings.project}: ${pluralize(countGuides(start.preview), 'guide')}`,
    ...listGuideDetails(start),
  ]);

  const lines = [
    ...formatList('Already mirrored, and now with these guides:', starts, Infinity),
    ...formatList(
      'Still without guides (to change that: ctx hub mirror --project <name> --guides):',
      guideOptOuts,
      Infinity,
    ),
  ];
  if (unpublished.length > 0) lines.push(`Not published without --guides: ${unpublished.join(', and ')}`);
  return lines;
}

function formatChange({ project, kinds, name, member }: MemberChange): string {
  const reason = member.pause && PAUSE_REASONS[member.pause];
  const texts: Readonly<Record<ChangeKind, string>> = {
    adopt: 'already mirrored, and now kept up to date with the organization',
    rename: `renamed to ${name}`,
    archive: 'to be archived',
    unarchive: 'no longer archived',
    pause: `to be paused, because its repository ${reason}`,
    resume: 'to be resumed',
    restart: 'to be resumed after the restore',
    remove: `to be removed, because it ${reason}. Its entries stay`,
  };
  return `${project}: ${kinds.map((kind) => texts[kind]).join(', ')}`;
}

/** Says who will be able to read the mirrors, and warns where that may be more than the operator expects. */
function formatAccessNotes({ organization, additions, guideStarts = [], publicAccess }: OrganizationPreview): string[] {
  const publishing = [...additions, ...guideStarts];
  const readers = [...new Set(publishing.flatMap((addition) => addition.preview.readers))].sort();

  const lines: string[] = [];
  if (publishing.length > 0) lines.push(formatReaders(readers));
  if (organization.includesPrivate) lines.push('Readers get private repositories too, even without access to them.');
  if (publicAccess === 'sign_in')
    lines.push(
      `This server requires sign-in, so its "public" repositories aren't public. Readers get them even without an account.`,
    );
  if (publicAccess === 'unknown')
    lines.push(
      `The hub couldn't check whether this server requires sign-in. If it does, its "public" repositories aren't public.`,
    );

  if (organization.tokenFile === undefined)
    lines.push("Without --token-file, the host doesn't list private repositories.");
  else if (organization.url.startsWith('http:'))
    lines.push('The address starts with http:, so the token travels unencrypted.');
  return lines;
}

/** Formats the preview. It lists every repository, because the operator decides about all of them at once. */
export function formatOrganizationPreview(preview: OrganizationPreview, wording: Wording): string {
  const { organization, repositoryCount, additions, changes } = preview;
  const additionLines = additions.flatMap((addition) => [
    formatAddition(addition, wording),
    ...listDetails(addition),
    ...listGuideDetails(addition),
  ]);

  return formatLines(`Mirror ${organization.url}: ${formatSettings(organization)}`, [
    `Found: ${countRepositories(repositoryCount)}`,
    `To mirror: ${additions.length}`,
    ...additionLines.map((line) => `  ${line}`),
    ...formatList(`To change: ${changes.length}`, changes.map(formatChange), Infinity),
    ...formatGuideChanges(preview),
    ...formatFindings(preview, wording),
    ...formatAccessNotes(preview),
    'The hub checks the list about hourly, and adds new repositories without asking.',
    MERGE_NOTICE,
  ]);
}

/**
 * Returns a line that says how many pages wait for the operator to publish them as guides, or no line if none do.
 * @param members the mirrors that have no report of their own
 */
function formatAwaitingGuides(
  { organization, outcome }: OrganizationStatus,
  members: readonly MirrorStatus[],
): string[] {
  const pageCount = members.reduce((sum, { lastPass }) => sum + (lastPass?.guides?.awaitingCount ?? 0), 0);
  const repositoryCount = hasLimitedGuides(organization) ? (outcome?.guideOnlyCount ?? 0) : 0;

  const counts: string[] = [];
  if (pageCount > 0) counts.push(`${pluralize(pageCount, 'more page')} of these mirrors`);
  if (repositoryCount > 0)
    counts.push(`the pages of ${pluralize(repositoryCount, 'more repository', 'more repositories')}`);
  if (counts.length === 0) return [];

  const command = shellCommand`ctx hub mirror --org ${organization.url} --guides`;
  return [`ctx now reads ${counts.join(', and ')} as guides. To preview and publish them: ${command}`];
}

/**
 * Formats the status report of one organization.
 * @param members the mirrors that need only a line each
 */
export function formatOrganization(
  status: OrganizationStatus,
  members: readonly MirrorStatus[],
  isUpdate: boolean,
  printedLines: ReadonlySet<string>,
  wording: Wording,
): string {
  const { organization, state, failure, outcome } = status;
  const formatMember = (mirror: MirrorStatus): string => {
    const parts = [summarizeMirror(mirror)];
    if (isUpdate) {
      const { publishedIds = [], retired = [] } = mirror.lastPass ?? {};
      if (publishedIds.length > 0) parts.push(`published ${publishedIds.length}`);
      if (retired.length > 0) parts.push(`retired ${retired.length}`);
    }
    return `  ${parts.join(', ')}`;
  };

  const lines = [`Follows ${formatSettings(organization)}`, ...describeRunner(status.node)];
  if (organization.tokenFile !== undefined) lines.push(`Token file: ${organization.tokenFile}`);
  if (outcome) {
    lines.push(`${countRepositories(outcome.repositoryCount)}, last listed ${formatUtcTime(outcome.checkedAt)}`);
  }
  if (failure !== undefined) lines.push(failure.problem);
  if (failure?.advice !== undefined) lines.push(failure.advice);
  if (members.length > 0) lines.push('Mirrors:', ...members.map(formatMember));
  lines.push(...formatAwaitingGuides(status, members));
  lines.push(...omitPrinted(outcome ? formatFindings(outcome, wording) : [], printedLines));
  return formatLines(`${organization.url}: ${state === 'ok' ? 'up to date' : state}`, lines);
}

const toSettingsJson = ({ url, host, tokenFile, include, exclude, includesPrivate, guides, images }: Organization) => ({
  url,
  host,
  token_file: tokenFile,
  include,
  exclude,
  private: includesPrivate,
  guides,
  images,
});

const toFindingsJson = ({
  repositoryCount,
  hiddenCount,
  leftOut,
  problems,
  unusedGlobs,
}: Findings & Pick<OrganizationPlan, 'repositoryCount'>) => ({
  repositories: repositoryCount,
  not_listed: hiddenCount,
  left_out: leftOut,
  unused_globs: unusedGlobs,
  problems,
});

export const toOrganizationJson = ({ organization, state, failure, outcome, node }: OrganizationStatus): object => ({
  ...toSettingsJson(organization),
  state,
  node,
  checked_at: outcome?.checkedAt,
  error: failure && toErrorJson(failure),
  ...(outcome && toFindingsJson(outcome)),
});

export const toOrganizationPreviewJson = (preview: OrganizationPreview): object => ({
  ...toSettingsJson(preview.organization),
  ...toFindingsJson(preview),
  public_access: preview.publicAccess,
  previews: preview.additions.map((addition) => toPreviewJson(addition.preview)),
  guide_previews: preview.guideStarts?.map((start) => toPreviewJson(start.preview)),
  changes: preview.changes.map(({ project, name, kinds }) => ({ project, name, kinds })),
});
