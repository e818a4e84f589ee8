/** The rows and the title of the search quick pick. */

import * as vscode from 'vscode';
import type { GuideView } from '../../../core/documents/guides/guide';
import { DEPRECATED_LABEL, describeFacts } from '../../../core/documents/guides/guide-facts';
import { getKindInfo } from '../../../core/model/entry/entry-kind';
import { formatWarning, getWarnings, listLabels } from '../../../core/model/entry/entry-warnings';
import { describeCorrections } from '../../../core/model/entry/search-corrections';
import { escapeLine, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { summarizeHit } from '../../../core/reading/search/entry-passage';
import { isGuideHit, type MixedHit } from '../../../core/reading/search/guide-hits';
import { findGuidePassage } from '../../../core/reading/search/guide-passage';
import { listReplyLines } from '../../../core/reading/search/reply-excerpts';
import type { Hit } from '../../../core/reading/search/search';
import { findMissingWords } from '../../../core/reading/search/weak-match';
import { type EntryView, getShortName } from '../../../core/reading/view/entry-view';
import { toQuickPickText, withoutIcons } from '../../common/safe-text';
import { ENTRY_PAGE_EDITOR, entryUri, RULE_PAGE_EDITOR } from '../../feed/entries/entry-uri';
import { GUIDE_PAGE_EDITOR, guideUri } from '../../feed/pages/guide-uri';
import type { Project } from '../../project/project';
import { getHitKey, type ProjectHit } from './window-search';

export interface ResultPage {
  readonly uri: vscode.Uri;
  /** The custom editor that shows it. */
  readonly editor: string;
  /** The line of a guide's passage. */
  readonly line?: number;
  /** The position in the log of the reply that was found. */
  readonly noteSequence?: number | undefined;
}

/** A result has a page, and any other row has an action. */
export interface HitItem extends vscode.QuickPickItem {
  /** Identifies the result across searches. */
  readonly key?: string;
  readonly hit?: MixedHit<EntryView>;
  readonly page?: ResultPage;
  readonly action?: () => Promise<void>;
}

/** What a row says about a result of any kind. */
interface Result {
  readonly page: ResultPage;
  readonly icon: string;
  readonly title: string;
  /** What it is, such as `Decision` or `ADR-5`, and then its state or path. */
  readonly labels: readonly string[];
  readonly projectName: string;
  readonly date: string | undefined;
  readonly excerpts: readonly string[];
}

export function describeResults(items: readonly HitItem[]): string | undefined {
  const hits = items.map(({ hit }) => hit).filter((hit) => hit !== undefined);
  if (hits.length === 0) return 'No results. Try different keywords.';
  const missingWords = findMissingWords(hits);
  // A title has room for about 80 characters.
  if (missingWords !== undefined)
    return `Only weak matches. The best one lacks: ${toSingleLine(missingWords.join(', '), 40)}`;
  const text = describeCorrections(hits);
  return text === '' ? undefined : text;
}

/** A row has room for one short excerpt. Replies come first, because they may have overtaken the text. */
const listExcerpts = (hit: Hit<EntryView>, position: number): string[] => [
  ...listReplyLines(hit),
  summarizeHit(hit, position).replace(/^Decision(?: Outcome)? › |^Chosen option: /i, ''),
];

function describeEntry(project: Project, hit: Hit<EntryView>, position: number): Result {
  const { entry, via } = hit;
  const { kind, origin = project.origin } = entry;
  const { name, icon } = getKindInfo(kind);
  // An archived project gets only a label. Any other warning also changes the icon, and takes the excerpt's place.
  const warnings = getWarnings({ ...entry, archived: undefined });
  const labels = [
    entry.label === undefined ? name : getShortName(entry, origin),
    ...listLabels(entry, getWarnings(entry)),
  ];
  if (via === 'meaning') labels.push('related');

  return {
    page: {
      uri: entryUri(project.id, { ...entry, origin }),
      editor: kind === 'rule' ? RULE_PAGE_EDITOR : ENTRY_PAGE_EDITOR,
      noteSequence: hit.match.reply?.sequence,
    },
    icon: warnings.length === 0 ? icon : 'warning',
    title: toQuickPickText(entry.title),
    labels,
    projectName: origin,
    date: entry.date,
    excerpts: warnings.length === 0 ? listExcerpts(hit, position) : warnings.map(formatWarning),
  };
}

function describeGuide(project: Project, hit: Hit<GuideView>, position: number): Result {
  const { project: projectName, path, title, file, changed, facts } = hit.entry;
  const { brief, line } = findGuidePassage(hit, position);
  const uri = guideUri({ source: project.id, project: projectName, path, title, isLocal: file !== undefined });
  const labels = ['Guide'];
  if (hit.via === 'meaning') labels.push('related');
  if (facts?.deprecated) labels.push(DEPRECATED_LABEL);

  return {
    page: { uri, editor: GUIDE_PAGE_EDITOR, line },
    icon: facts?.deprecated ? 'warning' : 'file-text',
    title: withoutIcons(toSingleLine(title)),
    // Many guides have the same title.
    labels: [...labels, escapeLine(path), ...describeFacts(facts)],
    projectName,
    date: changed,
    excerpts: [brief],
  };
}

const joinParts = (parts: readonly string[]): string => withoutIcons(parts.filter((part) => part !== '').join(' · '));

export function toHitItem({ project, hit }: ProjectHit, position: number): HitItem {
  const result = isGuideHit(hit) ? describeGuide(project, hit, position) : describeEntry(project, hit, position);
  const day = result.date?.slice(0, 'YYYY-MM-DD'.length) ?? '';
  return {
    key: getHitKey({ project, hit }),
    hit,
    page: result.page,
    iconPath: new vscode.ThemeIcon(result.icon),
    label: result.title,
    description: joinParts(result.labels),
    detail: joinParts([escapeLine(result.projectName), day, ...result.excerpts]),
    // Without `alwaysShow`, VS Code hides items that don't contain the typed text.
    alwaysShow: true,
  };
}

export const toActionItem = (label: string, detail: string, icon: string, action: () => Promise<void>): HitItem => ({
  label,
  detail,
  iconPath: new vscode.ThemeIcon(icon),
  alwaysShow: true,
  action,
});
