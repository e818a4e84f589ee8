/** Describes a rule update for its pull request, and decides whether the update may merge without a review. */

import { formatAuthor } from '../../model/entry/untrusted-text';
import { isInstructionFile } from '../../rules/base/agent-block';
import { FOLLOWED_RULES_DIR } from '../../rules/formats/model';
import { defuseForHost, formatHostList, quoteForHost } from './host-markdown';

/** A source's update, with the field names in the JSON output of `ctx rules update`. */
export interface SourceUpdateSummary {
  readonly name: string;
  readonly changed: boolean;
  readonly reviewed: boolean;
  readonly changes: readonly {
    readonly kind: 'added' | 'changed' | 'renamed' | 'removed';
    readonly rule: string;
    readonly previous_rule: string | null;
    readonly title: string | null;
    readonly author: string | null;
    readonly reason: string | null;
    readonly changes_fix?: boolean;
  }[];
  readonly flags: readonly { readonly rule: string; readonly kind: string; readonly reason: string }[];
  readonly warnings: readonly string[];
}

export interface ProposedUpdate {
  /** The project's folder relative to the repository root, or '' for the root. */
  readonly folder: string;
  /** The sources whose pinned file changed. */
  readonly sources: readonly SourceUpdateSummary[];
  /** The changed files, relative to the project. */
  readonly files: readonly string[];
  /** Identifies the proposed content, regardless of the commit that it's based on. */
  readonly fingerprint: string;
}

export const formatUpdateMarker = (fingerprint: string): string => `<!-- ctx update ${fingerprint} -->`;

/** Whether ctx wrote a pull request's description. */
export const hasUpdateMarker = (body: string): boolean => /<!-- ctx update [\da-f]+ -->/.test(body);

/** @param suffix from `getProjectSuffix`: '' for the repository's root, and otherwise a name such as `-services-pay` */
export const formatUpdateTitle = (suffix: string): string =>
  suffix === '' ? 'Update followed rules' : `Update followed rules (${suffix.slice(1)})`;

function formatRuleChange(change: SourceUpdateSummary['changes'][number]): string {
  const { kind, rule, previous_rule: previousRule, title, author, reason } = change;
  let text = `${kind.charAt(0).toUpperCase()}${kind.slice(1)} `;
  if (previousRule !== null) text += `${quoteForHost(previousRule)} to `;
  text += quoteForHost(rule);
  if (title !== null) text += `: ${quoteForHost(title)}`;
  if (author !== null) text += ` by ${quoteForHost(formatAuthor(author))}`;
  if (reason !== null && reason !== 'deleted') text += ` (${quoteForHost(reason)})`;
  return text;
}

export function formatRuleChanges({ sources }: Pick<ProposedUpdate, 'sources'>): string[] {
  return sources.flatMap(({ changes }) => changes).map(formatRuleChange);
}

const isGeneratedFile = (file: string): boolean => file.startsWith(`${FOLLOWED_RULES_DIR}/`) || isInstructionFile(file);

/** Lists the reasons why a person should review the update. An update without any may merge automatically. */
export function listReviewReasons({ sources, files }: ProposedUpdate): string[] {
  const otherFiles = files.filter((file) => !isGeneratedFile(file));
  const reasons = otherFiles.map((file) => `${quoteForHost(file)} isn't a generated file.`);

  for (const { name, reviewed, flags, changes } of sources) {
    for (const { rule, changes_fix: changesFix } of changes) {
      if (changesFix) reasons.push(`${quoteForHost(rule)} has a new or changed fix, which writes text into your code.`);
    }
    if (!reviewed)
      reasons.push(`The rules of ${quoteForHost(name)} were shared from a working copy, without a review.`);
    for (const { rule, kind, reason } of flags) {
      const flag = reason === '' ? kind : `${kind}: ${reason}`;
      reasons.push(`${quoteForHost(rule)} is flagged as ${quoteForHost(flag)}.`);
    }
  }
  return reasons;
}

export function formatUpdateDescription(update: ProposedUpdate): string {
  const { folder, sources, fingerprint } = update;
  const changes = formatRuleChanges(update);
  const projectLabel = folder === '' ? 'this repository' : quoteForHost(folder);
  const formatSection = (heading: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [`**${heading}**`, formatHostList(items, 10)];

  const opening =
    changes.length === 0
      ? [`The generated rule files in ${projectLabel} are out of date. No rule has changed.`]
      : [`The rules that ${projectLabel} follows have changed:`, formatHostList(changes)];
  const paragraphs = [
    ...opening,
    ...formatSection('Needs review', listReviewReasons(update)),
    ...formatSection('Warnings', sources.flatMap(({ warnings }) => warnings).map(quoteForHost)),
    'After you merge, these rules apply to your AI agents and to `ctx check`. To skip this update, close it. ' +
      'ctx keeps this branch up to date until someone else adds a commit to it.',
  ];
  return `${formatUpdateMarker(fingerprint)}\n\n${defuseForHost(paragraphs.join('\n\n'))}`;
}
